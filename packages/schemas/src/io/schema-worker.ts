import { inlineSchemaService } from '../inline-service.ts'
import { serveTasks } from './bounded-worker.ts'
import type { SchemaTask } from './schema-thread.ts'

/** The worker of `SchemaThread`. */
const service = inlineSchemaService()

serveTasks(({ method, args }: SchemaTask) => Reflect.apply(service[method], service, args))
