import { LogReplica, type ReplicaPorts } from '@gregor/http'
import { RegistryState } from '../core/state.ts'
import { type SchemasLog, schemasTopic } from './schemas-log.ts'

export interface ReaderPorts extends ReplicaPorts {
  readonly log: SchemasLog
}

/** This broker's copy of the registry. It is loaded on first use. */
export class StoreReader extends LogReplica<RegistryState> {
  constructor(ports: ReaderPorts) {
    super(ports, { topic: schemasTopic, service: 'the schema registry', emptyState: () => new RegistryState() })
  }
}
