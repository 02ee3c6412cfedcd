// Starts Payload, and lets four editors create posts with one tag. Prints the acknowledged ids. Usage: payload.js DATABASE_URL
import { postgresAdapter } from "@payloadcms/db-postgres";
import { buildConfig, getPayload } from "payload";

const payload = await getPayload({
  config: buildConfig({
    secret: "only-for-the-test",
    telemetry: false,
    typescript: { autoGenerate: false },
    db: postgresAdapter({ pool: { connectionString: process.argv[2] } }),
    collections: [
      { slug: "tags", fields: [{ name: "name", type: "text" }, { name: "posts", type: "join", collection: "posts", on: "tags" }] },
      {
        slug: "posts",
        versions: { drafts: true },
        fields: [{ name: "title", type: "text" }, { name: "tags", type: "relationship", relationTo: "tags", hasMany: true }],
      },
    ],
  }),
});
const tag = await payload.create({ collection: "tags", data: { name: "news" } });
const ids = [];
await Promise.all([1, 2, 3, 4].map(async (editor) => {
  for (let i = 0; i < 6; i++) {
    const { id } = await payload.create({ collection: "posts", data: { title: `Post ${editor}.${i}`, tags: [tag.id] } });
    await payload.update({ collection: "posts", id, data: { _status: "published" } });
    ids.push(id);
  }
}));
console.log(`\n${ids.sort((a, b) => a - b).join(",")}`);
process.exit(0);
