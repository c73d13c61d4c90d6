// Files of sessions, by causeway.js and by the client of the tus protocol.
import assert from "node:assert/strict";
import { Readable } from "node:stream";
import { test } from "node:test";
import { Upload } from "tus-js-client";
import { clientOf, door, edges, link, until } from "./cluster.mjs";

const photo = (size, seed) => Buffer.from(Uint8Array.from({ length: size }, (_, i) => i * seed));
const bytesOf = async (blob) => Buffer.from(await blob.arrayBuffer());

test("a photo stored while the link is cut comes to the other site afterwards", async () => {
  const [here, there] = edges.map((node) => clientOf(node).session("photo", { open: {} }));
  await here.open();
  await until(async () => (await fetch(`${edges[1]}/v1/spaces/default/sessions/photo`)).ok);
  await link(1, false);
  const content = photo(2_500_000, 7), part = await here.putFile(new Blob([content], { type: "image/jpeg" }), { name: "parcel.jpg" });
  await here.append({ role: "user", content: [part] });
  await link(1, true);
  assert.deepEqual(await bytesOf(await there.file(part.file.file_id)), content);
});

test("an upload whose edge is gone goes on at another one", async () => {
  const session = clientOf(...edges).session("moved-photo", { open: {} });
  await session.open();
  for (const node of edges) await clientOf(node).session("moved-photo", { open: {} }).open();
  const content = photo(3_500_000, 11);
  let gone = false;
  const part = await session.putFile(new Blob([content]), { progress: () => { if (!gone) gone = door(1, false); } });
  await door(1, true);
  assert.deepEqual(await bytesOf(await clientOf(edges[1]).session("moved-photo").file(part.file.file_id)), content);
});

/** Uploads with tus-js-client, and returns the upload's address and the bytes that the node has then. */
async function tus(name, source, options) {
  const session = clientOf(edges[0]).session(name, { open: {} });
  await session.open();
  const endpoint = `${edges[0]}/v1/spaces/default/sessions/${encodeURIComponent(name)}/files`;
  const { url, id } = await new Promise((resolve, reject) => {
    const upload = new Upload(source, {
      endpoint, chunkSize: 200_000, retryDelays: null, onError: reject, ...options,
      onSuccess: ({ lastResponse }) => resolve({ url: upload.url, id: lastResponse.getHeader("Causeway-File") }),
    });
    upload.start();
  });
  return { url, stored: await bytesOf(await session.file(id)) };
}

test("tus-js-client tunnels PATCH through POST, and its metadata comes back", async () => {
  const content = photo(500_000, 17);
  const { url, stored } = await tus("tus?ann/1", content, { overridePatchMethod: true, metadata: { filename: "Straße.jpg" } });
  assert.deepEqual(stored, content);
  const shown = await fetch(url, { method: "HEAD", headers: { "Tus-Resumable": "1.0.0" } });
  assert.equal(shown.headers.get("Upload-Metadata"), `filename ${Buffer.from("Straße.jpg").toString("base64")}`);
});

test("tus-js-client uploads a stream whose length it does not know", async () => {
  const content = photo(500_000, 19);
  const { stored } = await tus("tus-deferred", Readable.from([content], { objectMode: false }), { uploadLengthDeferred: true });
  assert.deepEqual(stored, content);
});

test("tus-js-client sends the first part with the creation, and terminates an upload", async () => {
  const content = photo(500_000, 23);
  const { url, stored } = await tus("tus-at-once", content, { uploadDataDuringCreation: true });
  assert.deepEqual(stored, content);
  await Upload.terminate(url);
  assert.equal((await fetch(url, { method: "HEAD", headers: { "Tus-Resumable": "1.0.0" } })).status, 404);
});

test("tus-js-client goes on where it was stopped", async () => {
  const session = clientOf(edges[0]).session("tus", { open: {} });
  await session.open();
  const content = photo(1_000_000, 13);
  let stopped = false;
  const answer = await new Promise((resolve, reject) => {
    const upload = new Upload(content, {
      endpoint: `${edges[0]}/v1/spaces/default/sessions/tus/files`,
      chunkSize: 200_000,
      retryDelays: [0, 100],
      onError: reject,
      onSuccess: ({ lastResponse }) => resolve(lastResponse),
      onChunkComplete: async () => {
        if (stopped) return;
        stopped = true;
        await upload.abort();
        upload.start();
      },
    });
    upload.start();
  });
  assert.deepEqual(await bytesOf(await session.file(answer.getHeader("Causeway-File"))), content);
});
