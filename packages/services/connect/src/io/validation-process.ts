// The entry point of the process that connects to an external system to serve a single API request.
import { connectToBroker } from '@gregor/runtime/child'
import type { ValidationCall } from '../runtime/calls.ts'
import { cleanUp, validate, type ValidationPorts } from '../runtime/validation.ts'
import { openGuard } from '../safety/io/guard.ts'

const ports: ValidationPorts = {
  ...connectToBroker({
    validate: (call: ValidationCall) => validate(call, ports),
    cleanUp: (call: ValidationCall) => cleanUp(call, ports)
  }),
  openGuard
}
