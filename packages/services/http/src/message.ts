export type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'

/** Header names are in lower case. */
export type Headers = Readonly<Record<string, string | undefined>>

/** Returns the content type in lower case without parameters, or '' if there is none. */
export function contentTypeOf(headers: Headers): string {
  return (headers['content-type'] ?? '').split(';', 1)[0]!.trim().toLowerCase()
}

export function pathOf(url: string): string {
  return url.split('?', 1)[0]!
}

export const queryOf = (url: string): URLSearchParams => new URLSearchParams(url.slice(pathOf(url).length))
