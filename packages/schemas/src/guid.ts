import { createHash } from 'node:crypto'

export interface GuidParts {
  /** As it is stored. */
  readonly text: string
  readonly references?: readonly { name: string; subject: string; version: number }[] | undefined
  readonly metadata?: unknown
  readonly ruleSet?: unknown
}

/** The name of a schema that is the same in every registry: an MD5 of its content, written as a UUID. */
export function schemaGuid({ text, references = [], metadata, ruleSet }: GuidParts): string {
  const hash = createHash('md5').update(text)
  for (const { name, subject, version } of references) {
    const int32 = Buffer.alloc(4)
    int32.writeInt32BE(version | 0)
    hash.update(name).update(subject).update(int32)
  }
  for (const part of [metadata, ruleSet]) {
    if (part !== undefined && part !== null) hash.update(Uint8Array.of(1)).update(JSON.stringify(part))
  }
  return guidOfBytes(hash.digest())
}

export const guidOfBytes = (bytes: Uint8Array): string =>
  Buffer.from(bytes)
    .toString('hex')
    .replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
