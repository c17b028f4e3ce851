import { createHash } from 'node:crypto'
import { addressText, asError } from '@gregor/base'
import ssh2, { type SFTPWrapper } from 'ssh2'
import type { Config, Guard } from '../../kit/index.ts'
import type { ServerSettings } from '../keys.ts'
import { SettingError } from '../transport.ts'

export type Done<Value> = (error?: Error | null, value?: Value) => void

const fingerprintKey = 'sftp.host.key.fingerprint'

/** One SSH connection. All of its pending calls fail if it is lost, or if one call exceeds the timeout. */
export class SftpSession {
  readonly #client = new ssh2.Client()
  readonly #settings: ServerSettings
  readonly #pending = new Set<Done<never>>()
  #sftp: SFTPWrapper | undefined
  #failure: Error | undefined

  constructor(settings: ServerSettings) {
    this.#settings = settings
    this.#client.on('error', (error) => this.close(error))
    this.#client.on('close', () => this.close(new Error('the server closed the connection')))
  }

  get isClosed(): boolean {
    return this.#failure !== undefined
  }

  async connect(config: Config, guard: Guard): Promise<void> {
    const { host, port, user, password } = this.#settings
    const server = addressText({ host, port })
    const hasKey = Boolean(config.optional('sftp.private.key'))
    const accepted = config.list(fingerprintKey).map((text) => text.replace(/=$/, ''))
    let presented: string | undefined
    try {
      const key = privateKeyOf(config)
      const address = await guard.address(host, port)
      await this.#timed((done) => {
        this.#client.once('ready', () => done())
        // Many servers ask for the password through keyboard-interactive authentication only.
        this.#client.on('keyboard-interactive', (_name, _text, _language, prompts, reply) =>
          reply(prompts.map(() => password ?? ''))
        )
        this.#client.connect({
          host: address,
          port,
          username: user,
          readyTimeout: 0,
          ...key,
          ...(password !== undefined && { password, tryKeyboard: true }),
          // Without a verifier, ssh2 accepts any host key.
          hostVerifier: (hostKey: Buffer) => {
            presented = `SHA256:${createHash('sha256').update(hostKey).digest('base64').replace(/=$/, '')}`
            return accepted.includes(presented)
          }
        })
      })
      this.#client.setNoDelay(true)
      this.#sftp = await this.#timed<SFTPWrapper>((done) => this.#client.sftp(done))
      this.#sftp.on('error', (error: Error) => this.close(error))
      this.#sftp.on('close', () => this.close(new Error('the server ended the SFTP session')))
    } catch (error) {
      this.close(asError(error))
      if (error instanceof SettingError) throw error
      if (presented !== undefined && !accepted.includes(presented)) {
        const problem = accepted.length === 0 ? 'is required' : 'does not match'
        throw new SettingError(
          fingerprintKey,
          `${fingerprintKey} ${problem}. The host key of ${server} has the fingerprint ${presented}. Confirm it with the server's operator, and then set this config.`
        )
      }
      if ((error as { level?: string }).level === 'client-authentication')
        throw new SettingError(
          hasKey ? 'sftp.private.key' : 'connection.password',
          `${server} rejected the login of ${user}. Check the user name and the ${hasKey ? 'private key' : 'password'}.`
        )
      throw new SettingError(
        'connection.host',
        `Cannot connect to the SFTP server ${server}: ${asError(error).message}`
      )
    }
  }

  call<Value = void>(start: (sftp: SFTPWrapper, done: Done<Value>) => void): Promise<Value> {
    return this.#timed((done) => start(this.#sftp!, done))
  }

  close(cause: Error): void {
    if (this.isClosed) return
    this.#failure = cause
    for (const done of this.#pending) done(cause)
    this.#client.destroy()
  }

  #timed<Value = void>(start: (done: Done<Value>) => void): Promise<Value> {
    if (this.#failure) return Promise.reject(this.#failure)
    const { timeoutMs } = this.#settings
    return new Promise((resolve, reject) => {
      const timer = setTimeout(
        () => this.close(new Error(`the server did not respond within ${timeoutMs} ms`)),
        timeoutMs
      )
      const done: Done<Value> = (error, value) => {
        clearTimeout(timer)
        this.#pending.delete(done)
        if (error) reject(error)
        else resolve(value as Value)
      }
      this.#pending.add(done)
      try {
        start(done)
      } catch (error) {
        done(asError(error))
      }
    })
  }
}

function privateKeyOf(config: Config): { privateKey: string; passphrase: string } | undefined {
  const privateKey = config.optional('sftp.private.key')
  if (!privateKey) return undefined
  const passphrase = config.optional('sftp.private.key.passphrase') ?? ''
  const parsed = ssh2.utils.parseKey(privateKey, passphrase)
  if (parsed instanceof Error)
    throw new SettingError('sftp.private.key', `The private key cannot be read: ${parsed.message}`)
  return { privateKey, passphrase }
}
