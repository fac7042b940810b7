/**
 * The entry point for CommonJS. Jest replaces `require` and `process` in its sandbox, and loads no ES module without a flag.
 * So this file asks Node's own loader, which also keeps a test's fake timers and mocks away from ordeal.
 */
const real = require('node:vm').runInThisContext('process')

// Jest also copies the environment, but the test's clients must see that a cluster has exempted its nodes from the HTTP proxy.
for (const name of real.env === process.env ? [] : ['no_proxy', 'NO_PROXY', 'no_grpc_proxy']) {
  const set = (value) => Reflect.set(real.env, name, value)
  if (process.env[name]) set(process.env[name])
  Object.defineProperty(process.env, name, { get: () => real.env[name], set, configurable: true, enumerable: true })
}

module.exports = real.getBuiltinModule('node:module').createRequire(__filename)('../dist/harness/index.js')
