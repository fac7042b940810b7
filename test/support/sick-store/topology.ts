/** Objects that all nodes share. Each is the list of its contents. */
export const topology = {
  'make-object': ({ data, key, value }) => data.put(key, []) && value,
  'use-object': ({ data, key, value }) => data.push(key, value.content) && value,
  'remove-object'({ data, key, value }) {
    data.delete(key)
    return value
  },
  'read-object': ({ data, key }) => ({ exists: data.has(key), contents: data.list(key) }),
}
