/**
 * The entry point for CommonJS. Jest replaces `require` and `process` in its sandbox, and loads no ES module without a flag.
 * So this file asks Node's own loader, which also keeps a test's fake timers and mocks away from ordeal.
 */
const { createRequire } = require('node:vm').runInThisContext('process').getBuiltinModule('node:module')

module.exports = createRequire(__filename)('../dist/harness/index.js')
