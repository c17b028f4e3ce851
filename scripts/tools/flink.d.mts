export interface Flink {
  readonly pid: number
  readonly gatewayUrl: string
  jobs(): Promise<{ readonly jid: string; readonly name: string; readonly state: string }[]>
  /** Returns the stack trace of the job's latest failure. */
  failureOf(jobId: string): Promise<string | undefined>
  cancel(jobId: string): Promise<void>
  dispose(): Promise<void>
}

export function startFlink(
  freePorts: (count: number) => Promise<number[]>,
  options?: { readonly javaOptions?: readonly string[]; readonly settings?: Readonly<Record<string, string>> }
): Promise<Flink>
