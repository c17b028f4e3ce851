import type { ClientContext, FetchPosition } from '@gregor/client'
import type { LinkProblem, MetadataDelta } from '@gregor/metadata'
import type { LinkPorts } from './ports.ts'
import type { Removed, Saved } from './records/core/removed.ts'
import type { PartitionReport, SyncReport } from './reports.ts'
import type { StateComparison } from './verify/compare-state.ts'

/** Extends the ports with the reports that the parts of a link request from each other. */
export interface LinkContext extends LinkPorts {
  /**
   * Asks all leaders of the link's read-only mirrors. A partition whose leader does not respond is left out. Rejects if
   * a leader is too old to report.
   */
  readonly partitionReports: (link: string) => Promise<readonly PartitionReport[]>
  /** Asks the broker that manages links how old the applied group offsets are. Undefined if that is not known. */
  readonly offsetsAgeMs: (link: string) => Promise<number | undefined>
}

export interface LinkPart {
  /** Called after each change of the metadata. The part reads its initial state when it is constructed. */
  apply(delta: MetadataDelta): void
  stop(): Promise<void>
}

/** Copies the records of the mirror partitions that this broker leads. */
export interface RecordCopier extends LinkPart {
  report(link: string): readonly PartitionReport[]
  /** Writes the records that a failover removes to the `.diverged` topic. */
  saveRemoved(link: string, removed: Removed): Promise<Saved>
}

/** Copies topics, configs, ACLs, schemas and group offsets. It is idle unless this broker manages links. */
export interface StateCopier extends LinkPart {
  report(link: string): SyncReport
  /**
   * Reads the source once more, and resolves when its partition counts, configs, ACLs, schemas and group offsets have
   * been applied here. A promotion calls this last. Rejects with a KafkaError if anything could not be applied.
   */
  copyNow(link: string, topics: readonly string[]): Promise<void>
  /** Brings the differences in the report up to date, as far as the source responds. */
  refresh(link: string): Promise<void>
  /** Also refreshes the report. */
  compare(link: string, source: ClientContext, topics: ReadonlySet<string>): Promise<StateComparison>
  /** Decides which offsets the groups go on from, just before mirrors become writable at `ends`. Returns warnings. */
  handOverGroups(link: string, ends: readonly FetchPosition[], options: HandOverOptions): Promise<LinkProblem[]>
}

export interface HandOverOptions {
  readonly isPromotion: boolean
  readonly dryRun: boolean
}
