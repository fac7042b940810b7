import { expect, it } from 'vitest'
import { namedAfter } from '../../systems/dead-letters.ts'

it("finds a topic's retries and dead letters by their names, and leaves out those of similar topics", () => {
  const own = ['orders.DLT', 'orders-retry-0', 'dlq.orders', 'ordersDeadLetters', 'orders.billing.dlq']
  const others = ['orders', 'orders-eu', 'orders-eu.DLT', 'preorders.DLT', 'orders2.DLT', 'orders.deadlines']
  expect(namedAfter('orders', [...own, ...others])).toEqual(own)
})
