// The entry point of the process that connects to an external system for a single API request or measurement.
import { type BrokerBridge, connectToBroker } from '@gregor/runtime/child'
import type { ValidationCall, VerificationCall } from '../runtime/calls.ts'
import { cleanUp, measure, type MeasureCall, validate, type ValidationPorts } from '../runtime/validation.ts'
import { openGuard } from '../safety/io/guard.ts'

const ports: ValidationPorts & BrokerBridge = {
  ...connectToBroker({
    validate: (call: ValidationCall) => validate(call, ports),
    cleanUp: (call: ValidationCall) => cleanUp(call, ports),
    measure: (call: MeasureCall) => measure(call, ports),
    verify: async (call: VerificationCall) => (await import('../verify/io/verify.ts')).verify(call, ports)
  }),
  openGuard
}
