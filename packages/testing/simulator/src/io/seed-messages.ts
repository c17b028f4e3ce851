export interface SeedTask {
  readonly seed: number
  /** Use share groups regardless of the seed. */
  readonly queues: boolean
  /** Use tiered storage regardless of the seed. */
  readonly tier: boolean
}

export interface SeedResult {
  readonly seed: number
  readonly failure: { readonly invariant: string; readonly message: string } | undefined
  readonly traceHash: string
  readonly simulatedMs: number
  readonly events: number
  readonly faults: Readonly<Record<string, number>>
  readonly counts: Readonly<Record<string, number>>
}
