// Starts Vendure, fills its catalog, and lets four customers shop at once. Usage: vendure.js DATABASE_URL PORT
import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import vendure from "@vendure/core";

const [url, port] = process.argv.slice(2);
const app = await vendure.bootstrap({
  apiOptions: { hostname: "127.0.0.1", port: Number(port) },
  authOptions: { tokenMethod: "bearer", superadminCredentials: { identifier: "ann", password: "only-for-the-test" } },
  dbConnectionOptions: { type: "postgres", url, synchronize: true },
  paymentOptions: { paymentMethodHandlers: [] },
  plugins: [vendure.DefaultJobQueuePlugin, vendure.DefaultSearchPlugin.init({})],
});
await app.get(vendure.JobQueueService).start();
await app.get(vendure.Populator).populateInitialData({
  defaultLanguage: "en", defaultZone: "Europe", countries: [{ name: "France", code: "FR", zone: "Europe" }],
  taxRates: [{ name: "Standard", percentage: 20 }], shippingMethods: [], paymentMethods: [], collections: [],
});

function client(api) {
  const headers = { "Content-Type": "application/json" };
  return async (query) => {
    const response = await fetch(`http://127.0.0.1:${port}/${api}`, { method: "POST", headers, body: JSON.stringify({ query }) });
    const token = response.headers.get("vendure-auth-token");
    if (token) headers.Authorization = `Bearer ${token}`;
    const { data, errors } = await response.json();
    assert.equal(errors, undefined);
    return Object.values(data)[0];
  };
}

const admin = client("admin-api");
await admin(`mutation { login(username: "ann", password: "only-for-the-test") { __typename } }`);
const product = await admin(`mutation { createProduct(input: {
  translations: [{languageCode: en, name: "Pen", slug: "pen", description: "Blue ink"}]}) { id } }`);
const [variant] = await admin(`mutation { createProductVariants(input: [{productId: ${product.id}, sku: "P1",
  price: 100, stockOnHand: 50, translations: [{languageCode: en, name: "Pen"}]}]) { id } }`);
// A job fills the search index.
while ((await admin(`{ search(input: {term: "ink", groupByProduct: true}) { totalItems items { sku } } }`)).totalItems === 0) {
  await setTimeout(500);
}
await Promise.all([1, 2, 3, 4].map(async () => {
  const order = await client("shop-api")(
    `mutation { addItemToOrder(productVariantId: ${variant.id}, quantity: 2) { ... on Order { totalWithTax } } }`);
  assert.equal(order.totalWithTax, 240);
}));
process.exit(0);
