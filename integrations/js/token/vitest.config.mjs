// Gives the suites of vitest the client of client.mjs.
export default { resolve: { alias: [{ find: /^@causeway-sync\/client$/, replacement: `${import.meta.dirname}/client.mjs` }] } };
