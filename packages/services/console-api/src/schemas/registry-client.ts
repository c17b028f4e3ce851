import { HttpError, type HttpRequest, type Method } from '@gregor/http'
import { askHere } from '../ask-here.ts'

const headers = { 'content-type': 'application/json', 'confluent-accept-unknown-properties': 'true' }

/** A template tag that escapes names: url`/subjects/${subject}`. */
export function url(texts: TemplateStringsArray, ...names: readonly (string | number)[]): string {
  // Lone surrogates cannot be URL-encoded. A round trip through bytes replaces them.
  return String.raw(texts, ...names.map((name) => encodeURIComponent(Buffer.from(String(name)).toString())))
}

/** Calls the registry's API on behalf of the caller, so the console has no more access than any other client. */
export class RegistryClient {
  readonly #request: HttpRequest

  constructor(request: HttpRequest) {
    this.#request = request
  }

  ask<Body>(method: Method, url: string, body?: object): Promise<Body> {
    const { signal } = this.#request
    return askHere(this.#request, { method, url, headers, signal, body: JSON.stringify(body) ?? '' })
  }

  /** Returns undefined for a 404 response. */
  async find<Body>(method: Method, url: string, body?: object): Promise<Body | undefined> {
    try {
      return await this.ask<Body>(method, url, body)
    } catch (error) {
      if (error instanceof HttpError && error.status === 404) return undefined
      throw error
    }
  }

  async levelInForce(subject?: string): Promise<string> {
    const address = subject === undefined ? '/config' : url`/config/${subject}?defaultToGlobal=true`
    return (await this.ask<{ compatibilityLevel: string }>('GET', address)).compatibilityLevel
  }
}
