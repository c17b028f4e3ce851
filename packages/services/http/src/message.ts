export type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'

/** By names in lower case. */
export type Headers = Readonly<Record<string, string | undefined>>

/** In lower case, without parameters; '' = none. */
export function contentTypeOf(headers: Headers): string {
  return (headers['content-type'] ?? '').split(';', 1)[0]!.trim().toLowerCase()
}

export function pathOf(url: string): string {
  return url.split('?', 1)[0]!
}

export const queryOf = (url: string): URLSearchParams => new URLSearchParams(url.slice(pathOf(url).length))
