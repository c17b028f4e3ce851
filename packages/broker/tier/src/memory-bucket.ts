import { crc32c } from '@gregor/protocol'
import { type Bucket, BucketError, type ObjectBody, type ObjectRange } from '@gregor/s3'

export interface BucketCall {
  readonly kind: 'put' | 'get' | 'list' | 'delete'
  /** The object key, or the prefix for a list call. */
  readonly key: string
}

/** Injects faults. It can delay a call, fail the call before or after it takes effect, or perform it twice. */
export type InterceptCall = <Value>(call: BucketCall, perform: () => Value) => Promise<Value>

export class MemoryBucket implements Bucket {
  readonly objects: Map<string, Buffer>
  intercept: InterceptCall = (_, perform) => Promise.resolve().then(perform)
  pageSize = 1000

  /** Instances that share `objects` act as one bucket accessed by several brokers. */
  constructor(objects = new Map<string, Buffer>()) {
    this.objects = objects
  }

  async put(key: string, body: ObjectBody, { ifAbsent = false } = {}): Promise<void> {
    const chunks: Buffer[] = []
    for await (const chunk of body.chunks()) chunks.push(Buffer.from(chunk))
    const bytes = Buffer.concat(chunks)
    if (bytes.length !== body.sizeBytes || crc32c(bytes) !== body.crc32c) {
      throw new BucketError('unavailable', `the body of ${key} does not match its length or checksum`)
    }
    await this.intercept({ kind: 'put', key }, () => {
      if (ifAbsent && this.objects.has(key)) throw new BucketError('exists', `the object ${key} exists`)
      this.objects.set(key, bytes)
    })
  }

  async get(key: string, { position = 0, length = Infinity, into }: Partial<ObjectRange> = {}): Promise<Buffer> {
    const part = await this.intercept({ kind: 'get', key }, () => {
      const bytes = this.objects.get(key)
      if (bytes === undefined) throw new BucketError('missing', `there is no object ${key}`)
      return bytes.subarray(position, position + length)
    })
    return into?.subarray(0, part.copy(into)) ?? Buffer.from(part)
  }

  list(prefix: string, after = ''): ReturnType<Bucket['list']> {
    return this.intercept({ kind: 'list', key: prefix }, () => {
      const keys = [...this.objects.keys()].filter((key) => key.startsWith(prefix) && key > after).sort()
      const objects = keys.slice(0, this.pageSize).map((key) => ({ key, sizeBytes: this.objects.get(key)!.length }))
      return { objects, isTruncated: keys.length > objects.length }
    })
  }

  delete(key: string): Promise<void> {
    return this.intercept({ kind: 'delete', key }, () => void this.objects.delete(key))
  }
}
