import { inlineSchemaService } from '../inline-service.ts'
import { serveTasks } from './serve-tasks.ts'
import type { SchemaTask } from './schema-process.ts'

const service = inlineSchemaService()

serveTasks(({ method, args }: SchemaTask) => Reflect.apply(service[method], service, args))
