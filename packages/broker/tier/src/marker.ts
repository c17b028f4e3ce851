import { tryParseJson } from '@gregor/base'
import { bodyOf, type Bucket, BucketError, getIfExists } from '@gregor/s3'

/** Identifies the cluster that owns a prefix. Two clusters sharing a prefix would delete each other's objects. */
export interface Marker {
  /** The id of the cluster that is allowed to write and delete objects under the prefix. */
  readonly owner: string
  /** The directory that holds the objects. It is named after the first owner's cluster id, even after a takeover. */
  readonly root: string
}

/** A bucket and the prefix configured in `gregor.tier.prefix`. */
export interface BucketLocation {
  readonly bucket: Bucket
  readonly prefix: string
}

/** Normalizes a prefix so that it is empty or ends with exactly one slash. */
export const directoryOf = (prefix: string): string => prefix.replace(/^\/+/, '').replace(/(?<=[^/])\/*$/, '/')

const markerKey = (prefix: string): string => `${directoryOf(prefix)}gregor-cluster.json`

/** Returns undefined if no cluster has used the prefix. */
export async function readMarker({ bucket, prefix }: BucketLocation): Promise<Marker | undefined> {
  const key = markerKey(prefix)
  const bytes = await getIfExists(bucket, key)
  if (bytes === undefined) return undefined
  const marker = parseMarker(bytes.toString())
  if (marker !== undefined) return marker
  throw new BucketError(
    'forbidden',
    `the object ${key} does not contain a cluster id. Restore its previous content, or set gregor.tier.prefix to an unused prefix`
  )
}

/** Writes the marker unless one already exists. Returns the marker that is now in the bucket. */
export async function claimPrefix(place: BucketLocation, wanted: Marker): Promise<Marker> {
  const found = await readMarker(place)
  if (found !== undefined) return found
  try {
    await writeMarker(place, wanted, { ifAbsent: true })
  } catch (error) {
    if (error instanceof BucketError && error.reason === 'condition-refused') await writeMarker(place, wanted)
    else if (!(error instanceof BucketError) || error.reason !== 'exists') throw error
  }
  // Read the marker back even if the write succeeded, because some stores ignore the condition and overwrite objects.
  const winner = await readMarker(place)
  if (winner !== undefined) return winner
  throw new BucketError('unavailable', `the object ${markerKey(place.prefix)} is being written by another process`)
}

export function writeMarker(
  place: BucketLocation,
  { owner, root }: Marker,
  options = { ifAbsent: false }
): Promise<void> {
  const text = `${JSON.stringify({ owner, root })}\n`
  return place.bucket.put(markerKey(place.prefix), bodyOf(Buffer.from(text)), options)
}

function parseMarker(text: string): Marker | undefined {
  const isId = (id: unknown): id is string => typeof id === 'string' && /^[^/]+$/.test(id)
  const { owner, root } = Object(tryParseJson(text)) as Record<string, unknown>
  return isId(owner) && isId(root) ? { owner, root } : undefined
}
