import { isObject, tryParseJson } from '@gregor/base'
import type { Link } from '@gregor/metadata'
import type { RegistryPorts, RegistryItem } from '../ports.ts'
import { forEachConcurrently, ProblemError } from './task.ts'

type Fields = RegistryItem['fields']

/** Confluent's registry returns at most this many entries for one request by default. */
const PAGE = 1000
/** Hosted registries limit the rate of requests. */
export const REGISTRY_REQUESTS_MAX = 4

export const versionKey = ({ subject, version }: Fields): string => JSON.stringify([subject, version])

/** Reads a schema registry that has Confluent's API. */
export class SourceRegistry {
  readonly #get: (path: string) => ReturnType<RegistryPorts['get']>
  readonly #url: string

  constructor({ get }: RegistryPorts, link: Link, url: string) {
    this.#url = url.replace(/\/+$/, '')
    this.#get = (path) => get(link, this.#url + path)
  }

  /** Returns all versions by `versionKey`, including those that are soft-deleted. */
  async versions(): Promise<Map<string, Fields>> {
    // The live versions are read last, so that a version that is registered in between does not look deleted.
    const all = await this.#list('/schemas?subjectPrefix=:*:&deleted=true')
    // Some registries cannot list all schemas, and some do not support the context wildcard.
    if (all === undefined || all.length === 0) return this.#versionsBySubject()
    const live = (await this.#list('/schemas?subjectPrefix=:*:')) ?? this.#unexpected('/schemas')
    const marked = (items: unknown[], deleted: boolean): Fields[] =>
      items.filter(isObject).map((item) => ({ ...item, deleted }))
    return new Map([...marked(all, true), ...marked(live, false)].map((fields) => [versionKey(fields), fields]))
  }

  /** Returns the config that is set for a subject, or for the whole registry if `subject` is empty. */
  async config(subject: string): Promise<Fields> {
    const body = await this.#json(subject === '' ? '/config' : `/config/${encodeURIComponent(subject)}`)
    return isObject(body) ? body : {}
  }

  async #versionsBySubject(): Promise<Map<string, Fields>> {
    const found = new Map<string, Fields>()
    const subjects = (await this.#list('/subjects?deleted=true')) ?? this.#unexpected('/subjects')
    const read = async (subject: unknown): Promise<void> => {
      const path = `/subjects/${encodeURIComponent(String(subject))}/versions`
      const numbers = (await this.#list(`${path}?deleted=true`)) ?? []
      const live = (await this.#list(`${path}?deleted=false`)) ?? []
      for (const version of numbers) {
        const fields = await this.#json(`${path}/${Number(version)}?deleted=true`)
        if (isObject(fields)) found.set(versionKey(fields), { ...fields, deleted: !live.includes(version) })
      }
    }
    await forEachConcurrently(subjects, read, REGISTRY_REQUESTS_MAX)
    return found
  }

  async #list(path: string): Promise<unknown[] | undefined> {
    let items: unknown[] = []
    for (;;) {
      const page = await this.#json(`${path}&offset=${items.length}&limit=${PAGE}`)
      if (page === undefined) return undefined
      if (!Array.isArray(page)) return this.#unexpected(path)
      // A registry that ignores the offset returns the same page again.
      if (JSON.stringify(page[0]) === JSON.stringify(items[0])) return items
      items = items.concat(page)
      if (page.length !== PAGE) return items
    }
  }

  /** Returns undefined if the registry has nothing at the path. */
  async #json(path: string): Promise<unknown> {
    const { status, body } = await this.#get(path).catch((error: unknown) => {
      const message = `The registry at ${this.#url} cannot be read: ${error instanceof Error ? error.message : String(error)}`
      const nextStep = 'Check the URL, and that every broker of this cluster can reach it.'
      throw new ProblemError({ code: 'registry-unreachable', message, nextStep })
    })
    if (status === 404 || status === 405) return undefined
    if (status === 401 || status === 403)
      throw new ProblemError({
        code: 'registry-login-refused',
        message: `The registry at ${this.#url} refused the link's request with status ${status}.`,
        nextStep:
          "Set basic.auth.user.info or bearer.auth.token in the link's client file, for a user that may read all subjects."
      })
    if (status !== 200) return this.#unexpected(path, `status ${status}`)
    const json = tryParseJson(body)
    return json === undefined ? this.#unexpected(path) : json
  }

  #unexpected(path: string, what = 'an unexpected response'): never {
    throw new ProblemError({
      code: 'registry-failed',
      message: `The registry at ${this.#url} returned ${what} for ${path.split('?')[0]}.`,
      nextStep:
        "Check that the URL points to a schema registry, and check that registry's logs. The link keeps retrying."
    })
  }
}
