import type { Json } from '../json.ts'

/** The column of values is public, so it must behave like an array for the checkers of plugins. */
export function computedList(length: number, compute: (index: number) => Json): readonly Json[] {
  const indexOf = (name: string | symbol) => (typeof name === 'string' ? Number(name) : -1)
  const isIndex = (index: number) => index >= 0 && index < length
  const at = (place: number) => {
    const whole = Math.trunc(place) || 0
    const index = whole < 0 ? length + whole : whole
    return isIndex(index) ? compute(index) : undefined
  }
  return new Proxy([], {
    has: (list, name) => isIndex(indexOf(name)) || name in list,
    get(list, name) {
      if (name === 'at') return at
      const index = indexOf(name)
      if (isIndex(index)) return compute(index)
      return name === 'length' ? length : Reflect.get(list, name)
    },
  })
}
