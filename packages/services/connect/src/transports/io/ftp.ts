import { once } from 'node:events'
import { PassThrough, Readable } from 'node:stream'
import { TLSSocket } from 'node:tls'
import { asError } from '@gregor/base'
import { Client, FTPError } from 'basic-ftp'
import type { Config, Guard } from '../../kit/index.ts'
import { serverSettings } from '../keys.ts'
import { isSafeName, parentsOf, pathIn } from '../paths.ts'
import { type Chunks, failureOf, type FileVersion, type Listing, type Transport } from '../transport.ts'
import { type FtpSettings, logIn } from './ftp-login.ts'

/** The prefix keeps a server from misinterpreting a name that starts with a space, `-` or `~`. */
const relative = (path: string): string => pathIn('.', path)

/** FTP uses the same code, 550, for a missing file and for a denied permission. */
function ifUnavailable(error: unknown): undefined {
  if (!(error instanceof FTPError) || error.code !== 550) throw error
}

async function versionOf(client: Client, path: string): Promise<FileVersion | undefined> {
  const size = await client.size(relative(path)).catch(ifUnavailable)
  const time = size === undefined ? undefined : await client.lastMod(relative(path)).catch(ifUnavailable)
  return time && { size: size!, modifiedMs: time.getTime() }
}

/** A connection runs one command at a time, so an operation during a transfer opens a second connection. */
export class FtpTransport implements Transport {
  readonly label: string
  readonly #settings: FtpSettings
  readonly #guard: Guard
  readonly #idle: Client[] = []
  readonly #busy = new Set<Client>()

  constructor(config: Config, guard: Guard) {
    this.#settings = { ...serverSettings(config), ca: config.optional('ftps.ca.certificates') || undefined }
    this.label = this.#settings.label
    this.#guard = guard
  }

  list(isWanted: (name: string) => boolean): Promise<Listing> {
    return this.#run('list the files', async (client) => {
      const listing: Listing = { files: [], skipped: [] }
      for (const { name, size, isFile, isDirectory } of await client.list()) {
        if (isDirectory || !isWanted(name)) continue
        // LIST reports times to the minute at best, and MLSD may report them with a different precision than `stat`.
        const time = isFile && isSafeName(name) && (await client.lastMod(relative(name)).catch(ifUnavailable))
        if (time) listing.files.push({ name, size, modifiedMs: time.getTime() })
        else listing.skipped.push(name)
      }
      return listing
    })
  }

  stat(path: string): Promise<FileVersion | undefined> {
    return this.#run(`look up ${path}`, (client) => versionOf(client, path))
  }

  async *read(path: string, start: number, end: number): AsyncGenerator<Buffer> {
    if (start >= end) return
    const file = relative(path)
    const client = await this.#take()
    const data = new PassThrough({ highWaterMark: 256 << 10 })
    const transfer = client.downloadTo(data, file, start).then(() => undefined, asError)
    let position = start
    try {
      for await (const chunk of data as AsyncIterable<Buffer>) {
        yield chunk.subarray(0, end - position)
        position += chunk.length
        if (position > end) return
      }
      const error = await transfer
      if (error) throw error
      this.#release(client)
    } catch (error) {
      client.close()
      throw failureOf(this, `read ${path}`, (await transfer) ?? error)
    } finally {
      // Servers disagree on how a transfer is aborted, so the connection of an unfinished transfer is closed.
      if (this.#busy.delete(client)) client.close()
    }
  }

  write(path: string, chunks: Chunks): Promise<void> {
    return this.#run(`write ${path}`, async (client) => {
      await makeParents(client, path)
      await client.uploadFrom(Readable.from(afterHandshake(client, chunks), { highWaterMark: 1 }), relative(path))
    })
  }

  /** FTP has no rename that fails if the target exists, so the check and the rename are separate steps. */
  rename(from: string, to: string): Promise<boolean> {
    return this.#run(`rename ${from} to ${to}`, async (client) => {
      if ((await versionOf(client, to)) !== undefined) return false
      await makeParents(client, to)
      await client.rename(relative(from), relative(to))
      return true
    })
  }

  remove(path: string): Promise<void> {
    return this.#run(`delete ${path}`, async (client) => {
      await client.remove(relative(path)).catch(async (error: unknown) => {
        if (client.closed || (await versionOf(client, path)) !== undefined) throw error
      })
    })
  }

  close(): void {
    for (const client of [...this.#idle.splice(0), ...this.#busy]) client.close()
    this.#busy.clear()
  }

  async #take(): Promise<Client> {
    let idle = this.#idle.pop()
    while (idle?.closed === true) idle = this.#idle.pop()
    const client = idle ?? new Client(this.#settings.timeoutMs)
    this.#busy.add(client)
    if (idle !== undefined) return client
    await logIn(client, this.#settings, this.#guard).catch((error: unknown) => {
      this.#busy.delete(client)
      client.close()
      throw error
    })
    return client
  }

  #release(client: Client): void {
    if (this.#busy.delete(client)) this.#idle.push(client)
    else client.close()
  }

  async #run<Value>(action: string, work: (client: Client) => Promise<Value>): Promise<Value> {
    const client = await this.#take()
    try {
      return await work(client)
    } catch (error) {
      // After a failed transfer, a late response could be mistaken for the response to the next command.
      client.close()
      throw failureOf(this, action, error)
    } finally {
      this.#release(client)
    }
  }
}

/** If a directory cannot be created, the command that needs it reports the failure. */
async function makeParents(client: Client, path: string): Promise<void> {
  for (const parent of parentsOf(path)) await client.sendIgnoringError(`MKD ${relative(parent)}`)
}

/**
 * Waits for the TLS handshake. The upload hangs if the data connection is closed mid-handshake, which would otherwise
 * happen for an empty file.
 */
async function* afterHandshake(client: Client, chunks: Chunks): AsyncGenerator<Uint8Array> {
  const socket = client.ftp.dataSocket
  if (socket instanceof TLSSocket && !socket.authorized) await once(socket, 'secureConnect')
  yield* chunks
}
