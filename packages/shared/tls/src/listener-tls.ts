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
  readonly listener: string
  readonly values: ListenerTlsValues
  readonly fileSystem: Pick<FileSystem, 'readFile' | 'stat'>
  readonly clock: Clock
  readonly logger: Logger
  readonly metrics: Metrics
  /** Throws an Error if Node cannot use the parameters. */
  readonly tryParameters: (parameters: TlsParameters) => void
  /** An additional check for replacement certificates. Returns the reason for rejecting them, if any. */
  readonly refuseNew?: (next: Certificates, tls: ListenerTls) => string | undefined
}

/** The certificates that are in use. A reload replaces all of them at once. */
interface Loaded extends Certificates {
  readonly own: Identity
  readonly parameters: TlsParameters
  /** A fingerprint of the files, used to detect changes. */
  readonly state: string
}

export class ListenerTls {
  #options: ListenerTlsOptions
  readonly #nameOf: NameMapping
  readonly #refusals: Counter
  readonly #onReplaced: ((parameters: TlsParameters) => void)[] = []
  #loaded: Loaded
  #refusal: string | undefined
  /** The files that failed to load. Decryption can take a second, so unchanged files are retried only after a delay. */
  #unusable: { readonly state: string; readonly retryAtMs: number } | undefined

  /** Rejects with a StoreError that explains what to fix. */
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

  get certificate(): X509Certificate {
    return this.#loaded.own.chain[0]!
  }

  get certificates(): Certificates {
    return this.#loaded
  }

  /** Calls `use` whenever the certificates are reloaded, so that new connections can use them. */
  onReplaced(use: (parameters: TlsParameters) => void): void {
    this.#onReplaced.push(use)
  }

  /** Returns the principal for a client certificate. If no principal can be derived, returns the reason. */
  userOf(certificate: X509Certificate): Result<string, string> {
    const subject = subjectName(certificate)
    const name = this.#nameOf(subject)
    return name === undefined ? err(`no rule in ssl.principal.mapping.rules matches ${printable(subject)}`) : ok(name)
  }

  /** Switches to the stores configured in `values`, provided that they are usable. */
  async setValues(values: ListenerTlsValues): Promise<void> {
    this.#options = { ...this.#options, values }
    this.#unusable = undefined
    await this.refresh()
  }

  /** Reloads the certificates if their files or settings have changed, unless the new certificates are unusable. */
  async refresh(): Promise<void> {
    const { listener, logger, clock } = this.#options
    try {
      const state = await stateOf(this.#options)
      if (state === this.#loaded.state) return
      const nowMs = clock.monotonicMs()
      if (state === this.#unusable?.state && nowMs < this.#unusable.retryAtMs) return
      this.#unusable = { state, retryAtMs: nowMs + RETRY_MS }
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
      // Loading is retried until it succeeds, but each error is logged only once.
      if (message === this.#refusal) return
      this.#refusal = message
      this.#refusals.inc()
      logger.error({ listener }, `the old certificate stays in use, because the new one is unusable: ${message}`)
    }
  }
}

/** `state` is captured before the files are read, so that the next refresh detects a concurrent change. */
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
      `it requests client certificates (ssl.client.auth=${values['ssl.client.auth']}), and therefore needs a trust store (ssl.truststore.location) that contains their issuers`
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

/** Fingerprints the settings and each file's size and mtime. This also detects a Kubernetes symlink swap. */
async function stateOf({ values, fileSystem }: ListenerTlsOptions): Promise<string> {
  const states = storeFiles(values).map(async (path) => {
    const found = await fileSystem.stat(path)
    return found === undefined ? 'missing' : `${found.modifiedMs} ${found.size}`
  })
  return JSON.stringify([storeKeys.map((key) => values[key]), await Promise.all(states)])
}

const endMs = ({ chain }: Identity): number => Math.min(...chain.map(({ validTo }) => Date.parse(validTo)))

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
