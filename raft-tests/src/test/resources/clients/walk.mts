// Uses a node through openapi-fetch, with the types that openapi-typescript has generated, and prints what it sees.
import createClient from "openapi-fetch";
import type { paths } from "./raft-lite.js";

declare const process: { argv: string[] };
const client = createClient<paths, `application/${string}json`>({ baseUrl: process.argv[2] });
const get = (key: string) => client.GET("/api/v1/kv/{key}", { params: { path: { key } } });

const put = await client.POST("/api/v1/kv/{key}", {
  params: { path: { key: "app/a" } },
  body: { value: 'say "hi"' },
});
console.log("get", (await get("app/a")).data!.value);
console.log("missing", (await get("app/b")).error!.code);

const swap = { if: [{ key: "app/a", version: put.data!.index }], then: [{ set: "app/a", value: "2" }] };
console.log("transaction", (await client.POST("/api/v1/txn", { body: swap })).data!.results[0].key);
console.log("again", (await client.POST("/api/v1/txn", { body: swap })).error!.code);

const watch = (from: number, wait: string) => client.GET("/api/v1/watch", { params: { query: { prefix: "app/", from, wait } } });
const news = (await watch(put.data!.index, "20s")).data!;
console.log("watch", ...news.changes.map((change) => change.value));
console.log("quiet", (await watch(news.index, "10ms")).data!.changes.length);

async function takePlace() {
  const lease = (await client.POST("/api/v1/leases", { body: { ttl: "10m" } })).data!.lease;
  const params = { path: { name: "jobs/nightly" }, query: { lease }, header: { "Idempotency-Key": crypto.randomUUID() } };
  return (await client.PUT("/api/v1/locks/{name}", { params, body: { value: "ann" } })).data!;
}
const first = await takePlace();
const second = await takePlace();
console.log("holder", (await get(first.key)).data!.value, "ahead", second.ahead);
await client.DELETE("/api/v1/locks/{name}", { params: { path: { name: first.key } } });
const next = await client.GET("/api/v1/locks/{name}", { params: { path: { name: second.key }, query: { wait: "1m" } } });
console.log("released, ahead", next.data!.ahead);

// These calls must not compile: the node would store the JSON, and the response would have no end.
export function mistakes() {
  // @ts-expect-error
  client.PUT("/api/v1/kv/{key}", { params: { path: { key: "a" } }, body: { value: "1" } });
  // @ts-expect-error
  client.GET("/api/v1/watch", { params: { query: { key: "a" } } });
}
