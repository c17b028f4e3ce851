import type { X509Certificate } from 'node:crypto'
import {
  asError,
  type Clock,
  type Counter,
  err,
  type FileSystem,
  type Logger,
  type Metrics,
  ok,
  type Result
} from '@gregor/base'
import type { BrokerConfigValues } from '@gregor/config'
import { type Certificates, loadCertificates, storeFiles, storeKeys, type StoreValues } from './certificates.ts'
import { tlsMetrics } from './metrics.ts'
import { compileMappingRules, type NameMapping } from './principal-rules.ts'
import type { Identity } from './store-content.ts'
import { StoreError } from './store-error.ts'
import { subjectName } from './subject-name.ts'
import { type TlsParameters, tlsParameters } from './tls-parameters.ts'
import { printable } from './tls-refusal.ts'

const DAY_MS = 86_400_000
const RETRY_MS = 300_000

export type ListenerTlsValues = StoreValues &
  Pick<
    BrokerConfigValues,
    'ssl.client.auth' | 'ssl.principal.mapping.rules' | 'ssl.enabled.protocols' | 'ssl.cipher.suites'
  >

export interface ListenerTlsOptions {
  /** The name of the listener. */
  readonly listener: string
  readonly values: ListenerTlsValues
  readonly fileSystem: Pick<FileSystem, 'readFile' | 'stat'>
  readonly clock: Clock
  readonly logger: Logger
  readonly metrics: Metrics
  /** Throws an Error when Node cannot use them. */
  readonly tryParameters: (parameters: TlsParameters) => void
  /** Why new certificates must not replace those of `tls`, besides what holds for all; undefined = they may. */
  readonly refuseNew?: (next: Certificates, tls: ListenerTls) => string | undefined
}

/** What is in use: replaced as a whole. */
interface Loaded extends Certificates {
  readonly own: Identity
  readonly parameters: TlsParameters
  /** Tells whether the files have changed since. */
  readonly state: string
}

/** The certificates of a listener, and whom it takes its clients for. */
export class ListenerTls {
  #options: ListenerTlsOptions
  readonly #nameOf: NameMapping
  readonly #refusals: Counter
  readonly #onReplaced: ((parameters: TlsParameters) => void)[] = []
  #loaded: Loaded
  /** Why the present files are not in use. */
  #refusal: string | undefined
  /** Files that could not be loaded, and when to try them again although they have not changed: a password can take a second. */
  #unusable: { readonly state: string; readonly againMs: number } | undefined

  /** Loads the certificates. Rejects with a StoreError that says what to change. */
  static async open(options: ListenerTlsOptions): Promise<ListenerTls> {
    const { listener, values } = options
    try {
      const nameOf = compileRules(values['ssl.principal.mapping.rules'])
      return new ListenerTls(options, nameOf, await load(options, await stateOf(options)))
    } catch (error) {
      if (!(error instanceof StoreError)) throw error
      throw new StoreError(`listener ${listener}: ${error.message}`, { cause: error })
    }
  }

  private constructor(options: ListenerTlsOptions, nameOf: NameMapping, loaded: Loaded) {
    const { listener, metrics, clock } = options
    this.#options = options
    this.#nameOf = nameOf
    this.#loaded = loaded
    this.#refusals = metrics.counter(tlsMetrics.refused, { listener })
    const daysLeft = metrics.gauge(tlsMetrics.daysLeft, { listener })
    metrics.onScrape(() => daysLeft.set(Math.floor((endMs(this.#loaded.own) - clock.wallMs()) / DAY_MS)))
  }

  get clientAuth(): 'required' | 'requested' | 'none' {
    return this.#options.values['ssl.client.auth'] as 'required' | 'requested' | 'none'
  }

  get parameters(): TlsParameters {
    return this.#loaded.parameters
  }

  /** The certificate that clients see. */
  get certificate(): X509Certificate {
    return this.#loaded.own.chain[0]!
  }

  get certificates(): Certificates {
    return this.#loaded
  }

  /** Calls `use` with new certificates when the files have changed: new connections are to have them. */
  onReplaced(use: (parameters: TlsParameters) => void): void {
    this.#onReplaced.push(use)
  }

  /** The user whom a client's certificate names; otherwise why it names none. */
  userOf(certificate: X509Certificate): Result<string, string> {
    const subject = subjectName(certificate)
    const name = this.#nameOf(subject)
    return name === undefined ? err(`no rule in ssl.principal.mapping.rules matches ${printable(subject)}`) : ok(name)
  }

  /** From now on the stores are those that these values name, if they can work. */
  async setValues(values: ListenerTlsValues): Promise<void> {
    this.#options = { ...this.#options, values }
    this.#unusable = undefined
    await this.refresh()
  }

  /** Loads the certificates again if their files or the values have changed. Those that cannot work are not used. */
  async refresh(): Promise<void> {
    const { listener, logger, clock } = this.#options
    try {
      const state = await stateOf(this.#options)
      if (state === this.#loaded.state) return
      const nowMs = clock.monotonicMs()
      if (state === this.#unusable?.state && nowMs < this.#unusable.againMs) return
      this.#unusable = { state, againMs: nowMs + RETRY_MS }
      const next = await load(this.#options, state)
      const problem =
        problemOf(next.own, { before: this.#loaded.own, nowMs: clock.wallMs() }) ??
        this.#options.refuseNew?.(next, this)
      if (problem !== undefined) throw new StoreError(problem)
      this.#loaded = next
      this.#refusal = undefined
      for (const use of this.#onReplaced) use(next.parameters)
      const { serialNumber, validTo } = this.certificate
      logger.info({ listener, serialNumber, validTo }, 'new connections use the new certificate')
    } catch (error) {
      const { message } = asError(error)
      // It is tried again until it works, and told once.
      if (message === this.#refusal) return
      this.#refusal = message
      this.#refusals.inc()
      logger.error({ listener }, `the old certificate stays in use, because the new one is unusable: ${message}`)
    }
  }
}

/** `state`: that of the files before they are read, so that a change in the meantime is found the next time. */
async function load(options: ListenerTlsOptions, state: string): Promise<Loaded> {
  const { values, fileSystem, tryParameters } = options
  const certificates = await loadCertificates(values, (path) => fileSystem.readFile(path))
  const { own, trusted } = certificates
  if (own === undefined) {
    throw new StoreError(
      'it needs a certificate: set ssl.keystore.location to a file with its private key and certificates'
    )
  }
  if (values['ssl.client.auth'] !== 'none' && trusted === undefined) {
    throw new StoreError(
      `it requests client certificates (ssl.client.auth=${values['ssl.client.auth']}), and therefore needs ssl.truststore.location with their issuers`
    )
  }
  const parameters = tlsParameters(certificates, values)
  try {
    tryParameters(parameters)
  } catch (cause) {
    throw new StoreError(`TLS cannot use ssl.cipher.suites or the certificate: ${asError(cause).message}`, { cause })
  }
  return { own, trusted, parameters, state }
}

function compileRules(text: string): NameMapping {
  try {
    return compileMappingRules(text)
  } catch (cause) {
    throw new StoreError(`ssl.principal.mapping.rules: ${asError(cause).message}`, { cause })
  }
}

/** The values, and size and time of each file. Kubernetes replaces a link to the folder, which shows in them, too. */
async function stateOf({ values, fileSystem }: ListenerTlsOptions): Promise<string> {
  const states = storeFiles(values).map(async (path) => {
    const found = await fileSystem.stat(path)
    return found === undefined ? 'missing' : `${found.modifiedMs} ${found.size}`
  })
  return JSON.stringify([storeKeys.map((key) => values[key]), await Promise.all(states)])
}

const endMs = ({ chain }: Identity): number => Math.min(...chain.map(({ validTo }) => Date.parse(validTo)))

/** Why a new certificate must not replace the one in use. */
function problemOf(
  next: Identity,
  { before, nowMs }: { readonly before: Identity; readonly nowMs: number }
): string | undefined {
  const [own] = next.chain
  if (endMs(next) <= nowMs) return `it expired on ${own!.validTo}`
  if (Date.parse(own!.validFrom) > nowMs) return `it is not valid until ${own!.validFrom}`
  const last = next.chain.at(-1)!
  const missing = before.chain.slice(1).find((issuer) => last !== issuer && last.checkIssued(issuer) && !isRoot(issuer))
  return missing === undefined ? undefined : `the certificate of its issuer is missing: ${subjectName(missing)}`
}

const isRoot = (certificate: X509Certificate): boolean => certificate.checkIssued(certificate)
