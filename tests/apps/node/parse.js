// Starts Parse Server, which creates tables as objects arrive. Usage: parse.js DATABASE_URL PORT
import assert from "node:assert/strict";
import { ParseServer } from "parse-server";

const [databaseURI, port] = process.argv.slice(2);
await ParseServer.startApp({
  databaseURI, port: Number(port), host: "127.0.0.1", mountPath: "/parse", serverURL: `http://127.0.0.1:${port}/parse`,
  appId: "shop", masterKey: "only-for-the-test", allowClientClassCreation: true, directAccess: false,
});
const { Parse } = globalThis;
const owner = await Parse.User.signUp("ann", "only-for-the-test");
await Parse.User.logIn("ann", "only-for-the-test");
const create = (n) => new Parse.Object("Item").save({
  n, owner, name: `Blue pens ${n}`, tags: ["new", `t${n}`], details: { sold: 0 }, place: new Parse.GeoPoint(n, n),
});
const first = await create(0);
await Promise.all([1, 2, 3, 4, 5].map(create));
await first.increment("details.sold").addUnique("tags", "cheap").save();
await first.remove("tags", "new").save();

const items = () => new Parse.Query("Item");
const found = async (query) => (await query.ascending("n").find()).map((item) => item.get("n"));
assert.deepEqual(await found(items().containsAll("tags", ["cheap", "t0"]).equalTo("details.sold", 1)), [0]);
assert.deepEqual(await found(items().withinGeoBox("place", new Parse.GeoPoint(1, 1), new Parse.GeoPoint(2, 2))), [1, 2]);
assert.deepEqual(await found(items().fullText("name", "pen").greaterThan("n", 3)), [4, 5]);
assert.equal((await items().distinct("tags", { useMasterKey: true })).length, 8);
await first.destroy();
process.exit(0);
