import type { ListedObject } from './bucket.ts'

/* The few S3 responses parsed here contain no CDATA and no nested elements with the same name. */

const entities: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" }

function elements(xml: string, name: string): string[] {
  const closed = xml.split(`</${name}>`).slice(0, -1)
  return closed.map((part) => part.slice(part.indexOf('>', part.lastIndexOf(`<${name}`)) + 1))
}

export function textOf(xml: string, name: string): string | undefined {
  return elements(xml, name)[0]?.replaceAll(
    /&(?:#(x[\da-f]{1,5}|\d{1,6})|(\w+));/gi,
    (whole, code?: string, entity = '') =>
      code === undefined ? (entities[entity] ?? whole) : String.fromCodePoint(Number(`0${code}`))
  )
}

export interface ListPage {
  readonly objects: readonly ListedObject[]
  readonly isTruncated: boolean
  readonly continuationToken: string | undefined
}

/** Parses a ListObjectsV2 response. For any other document, returns undefined rather than an empty listing. */
export function parseList(xml: string): ListPage | undefined {
  const truncated = textOf(xml, 'IsTruncated')
  if (!xml.trimEnd().endsWith('</ListBucketResult>') || truncated === undefined) return undefined
  const objects = elements(xml, 'Contents').map((entry) => ({
    key: textOf(entry, 'Key') ?? '',
    sizeBytes: Number(textOf(entry, 'Size'))
  }))
  if (objects.some(({ key, sizeBytes }) => key === '' || !Number.isSafeInteger(sizeBytes))) return undefined
  return { objects, isTruncated: truncated === 'true', continuationToken: textOf(xml, 'NextContinuationToken') }
}
