import 'reflect-metadata'
import { Controller, Module } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import { Ctx, EventPattern, Payload } from '@nestjs/microservices'

/** Creates a NestJS microservice with one event handler. It calls the decorators as functions, so it needs no compiler. */
export function microservice(options, pattern, handler) {
  class Billing {
    bill(order, context) {
      return handler(order, context)
    }
  }
  Payload()(Billing.prototype, 'bill', 0)
  Ctx()(Billing.prototype, 'bill', 1)
  EventPattern(pattern)(Billing.prototype, 'bill', Object.getOwnPropertyDescriptor(Billing.prototype, 'bill'))
  Controller()(Billing)

  class App {}
  Module({ controllers: [Billing] })(App)
  return NestFactory.createMicroservice(App, options)
}
