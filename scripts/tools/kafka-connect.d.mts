export interface KafkaConnect {
  readonly pid: number
  readonly url: string
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- Callers name the shape of the JSON.
  request<Body = unknown>(method: string, path: string, body?: unknown): Promise<{ status: number; body: Body }>
  dispose(): Promise<void>
}

export interface KafkaConnectOptions {
  readonly javaOptions?: readonly string[]
  /** Additions to the worker's config. */
  readonly settings?: Readonly<Record<string, string>>
}

export const quickStart: readonly string[]

export function connectClassPath(): string

export function startKafkaConnect(
  freePorts: (count: number) => Promise<number[]>,
  bootstrap: string,
  options?: KafkaConnectOptions
): Promise<KafkaConnect>
