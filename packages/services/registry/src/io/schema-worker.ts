import { serveTasks } from '@gregor/runtime/worker'
import { inlineSchemaService } from '@gregor/schemas/engine'
import type { SchemaTask } from './schema-process.ts'

const service = inlineSchemaService()

serveTasks(({ method, args }: SchemaTask) => Reflect.apply(service[method], service, args))
