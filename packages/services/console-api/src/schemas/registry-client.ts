import { HttpError, type HttpRequest, type Method } from '@gregor/http'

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

  async ask<Body>(method: Method, url: string, body?: object): Promise<Body> {
    const { node, caller, signal } = this.#request
    const response = await caller.askBroker(node.nodeId, {
      method,
      url,
      headers,
      signal,
      body: JSON.stringify(body) ?? ''
    })
    const parsed: unknown = JSON.parse(response.body.toString())
    if (response.status === 200) return parsed as Body
    const { error_code: code, message } = parsed as { readonly error_code: number; readonly message: string }
    throw new HttpError(response.status, message, { code })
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
