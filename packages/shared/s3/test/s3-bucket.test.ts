import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import { describe, expect, test } from '@jest/globals'
import { CertificateAuthority } from '../../../../test/support/brokers/certificates.ts'
import { bodyOf, listAll, type ObjectBody } from '../src/bucket.ts'
import { addressOf, urlOf } from '../src/address.ts'
import { connectionError } from '../src/refusals.ts'
import { type Answer, answer, bucketAt, mockServer, refusal } from './support/mock-server.ts'

const ok = answer(200)
const silence: Answer = () => {}
const digits = bodyOf(Buffer.from('123456789'))
const hasty = { timeoutMs: 100 }

/** A body that reuses one buffer for all its chunks, as a segment upload does. */
function inOneChunk(bytes: Buffer, chunkBytes: number, before = (): Promise<void> => Promise.resolve()): ObjectBody {
  const chunk = Buffer.alloc(chunkBytes)
  async function* chunks(): AsyncGenerator<Buffer> {
    for (let at = 0; at < bytes.length; at += chunkBytes) {
      await before()
      yield chunk.subarray(0, bytes.copy(chunk, 0, at))
    }
  }
  return { ...bodyOf(bytes), chunks }
}

describe('addresses', () => {
  test.each([
    ['https://s3.eu-west-1.amazonaws.com', {}, 'https://cold.s3.eu-west-1.amazonaws.com/', 'eu-west-1'],
    ['https://s3-us-gov-west-1.amazonaws.com/', {}, 'https://cold.s3-us-gov-west-1.amazonaws.com/', 'us-gov-west-1'],
    ['https://s3.amazonaws.com', { bucket: 'a.b' }, 'https://s3.amazonaws.com/a.b/', 'us-east-1'],
    ['http://[::1]:8333', { region: 'auto' }, 'http://[::1]:8333/cold/', 'auto'],
    ['https://store.example', { pathStyle: false }, 'https://cold.store.example/', 'us-east-1']
  ])('the URL and region are derived from %s and %j', (endpoint, more, url, region) => {
    expect(addressOf({ bucket: 'cold', endpoint, ...more })).toMatchObject({ url, region })
  })

  test('keys and queries are encoded in the form that request signatures require', () => {
    const address = addressOf({ bucket: 'cold', endpoint: 'http://store.example' })
    expect(urlOf(address, 'a b/c+(d)?#', { prefix: 'a b/', after: undefined }).href).toBe(
      'http://store.example/cold/a%20b/c%2B%28d%29%3F%23?prefix=a%20b%2F'
    )
  })
})

describe('put', () => {
  test.each([501, 400])(
    'reports status %i as an unsupported condition only if the request was conditional',
    async (status) => {
      const bucket = bucketAt(await mockServer(refusal(status, 'NotImplemented')))
      await expect(bucket.put('k', digits, { ifAbsent: true })).rejects.toMatchObject({ reason: 'condition-refused' })
      await expect(bucket.put('k', digits)).rejects.not.toMatchObject({ reason: 'condition-refused' })
    }
  )

  test('blames the encryption key if the object store cannot use its KMS key', async () => {
    const bucket = bucketAt(await mockServer(refusal(403, 'KMS.AccessDeniedException')))
    await expect(bucket.put('k', digits)).rejects.toMatchObject({ culprit: 'encryptionKey' })
  })

  test('sends the length, a signed checksum and a signed condition', async () => {
    const store = await mockServer(ok)
    await bucketAt(store).put('a/b', digits, { ifAbsent: true })
    expect(store.seen).toMatchObject([
      {
        method: 'PUT',
        url: '/cold/a/b',
        headers: { 'content-length': '9', 'x-amz-checksum-crc32c': '4waSgw==', 'if-none-match': '*' }
      }
    ])
    expect(store.seen[0]!.headers.authorization).toMatch(
      /Credential=KEY\/\d{8}\/us-east-1\/s3\/aws4_request, SignedHeaders=host;if-none-match;x-amz-checksum-crc32c;/
    )
  })

  test('sends each chunk before requesting the next, and restarts the body on a retry', async () => {
    const bytes = randomBytes(20_000_000)
    const store = await mockServer(refusal(500, 'InternalError'), ok)
    await bucketAt(store).put('large', inOneChunk(bytes, 8 << 20))
    expect(store.seen.map(({ body }) => body.equals(bytes))).toEqual([true, true])
  })

  test('delays a retry until the previous attempt has released the chunk', async () => {
    const store = await mockServer(ok)
    store.server.once('request', ({ socket }) => socket.destroy())
    const readers = { now: 0, most: 0 }
    const read = async (): Promise<void> => {
      readers.most = Math.max(readers.most, ++readers.now)
      await pause(100)
      readers.now--
    }
    await bucketAt(store).put('k', inOneChunk(Buffer.alloc(30), 10, read))
    expect(readers.most).toBe(1)
  })

  test('does not read a large body if the store rejects the request', async () => {
    const store = await mockServer()
    store.server.on('checkContinue', (_, response) => refusal(403, 'AccessDenied')(response, undefined!))
    let reads = 0
    const body = inOneChunk(Buffer.alloc(1 << 20), 1024, () => pause(10, void reads++))
    await expect(bucketAt(store).put('k', body)).rejects.toThrow('denies s3:PutObject')
    expect(reads).toBeLessThan(1024)
  })

  test('sends a large body even if the store never sends 100 Continue', async () => {
    const store = await mockServer(ok)
    store.server.on('checkContinue', (request, response) => store.server.emit('request', request, response))
    await bucketAt(store).put('k', bodyOf(Buffer.alloc(1 << 20)))
    expect(store.seen[0]!.body).toHaveLength(1 << 20)
  })

  test.each([
    ['fails', inOneChunk(Buffer.alloc(9), 3, () => Promise.reject(new Error('EIO'))), 'EIO'],
    ['is too short', { ...digits, sizeBytes: 10 }, 'does not have the declared 10 bytes'],
    ['is too long', { ...digits, sizeBytes: 8 }, 'does not have the declared 8 bytes']
  ])('a body that %s is not stored', async (_, body, message) => {
    const store = await mockServer(ok)
    await expect(bucketAt(store).put('k', body)).rejects.toThrow(message)
    expect(store.seen).toEqual([])
  })

  test('does not treat a web server as a bucket just because it returns 200', async () => {
    const bucket = bucketAt(await mockServer(answer(200, '<html>', {})))
    await expect(bucket.put('k', digits)).rejects.toMatchObject({ culprit: 'endpoint' })
  })

  test('is aborted if its signal fires or the bucket is closed', async () => {
    const store = await mockServer(silence)
    const bucket = bucketAt(store)
    const stop = new AbortController()
    store.server.once('request', () => stop.abort(new Error('deposed')))
    await expect(bucket.put('k', digits, { signal: stop.signal })).rejects.toThrow('deposed')
    store.server.once('request', () => bucket.close())
    await expect(bucket.put('k', digits)).rejects.toThrow('is closed')
  })
})

describe('get', () => {
  const range = { position: 2, length: 3 }
  const partial = (body: string, span: string): Answer => answer(206, body, { 'content-range': `bytes ${span}/9` })

  test('requests a range and reuses the connection', async () => {
    const store = await mockServer(partial('345', '2-4'), refusal(404, 'NoSuchKey'), answer(200, 'whole'))
    const bucket = bucketAt(store)
    expect(String(await bucket.get('k', range))).toBe('345')
    await bucket.delete('gone')
    expect(String(await bucket.get('k'))).toBe('whole')
    expect(store.seen.map(({ headers }) => headers.range)).toEqual(['bytes=2-4', undefined, undefined])
    expect(new Set(store.seen.map(({ port }) => port)).size).toBe(1)
  })

  test('fills the given buffer only if the response is successful', async () => {
    const into = Buffer.from('...')
    const bucket = bucketAt(
      await mockServer(refusal(404, 'NoSuchKey'), refusal(503, 'SlowDown'), partial('345', '2-4'))
    )
    await expect(bucket.get('k', { ...range, into })).rejects.toMatchObject({ reason: 'missing' })
    expect(String(into)).toBe('...')
    expect([await bucket.get('k', { ...range, into }), into].map(String)).toEqual(['345', '345'])
  })

  test.each([
    ['the whole object', answer(200, '123456789')],
    ['a whole object of that length', answer(200, '123')],
    ['another range', partial('123', '0-2')],
    ['too few bytes', partial('34', '2-4')],
    ['too many bytes', partial('3456', '2-4')]
  ])('rejects %s as the response to a range request', async (_, wrong) => {
    await expect(bucketAt(await mockServer(wrong)).get('k', range)).rejects.toThrow('for bytes 2-4 of k')
    const filling = bucketAt(await mockServer(wrong)).get('k', { ...range, into: Buffer.alloc(3) })
    await expect(filling).rejects.toThrow('for bytes 2-4 of k')
  })

  test.each([200, 403])('stops reading an endless response with status %i', async (status) => {
    const store = await mockServer((response) => response.writeHead(status).write(Buffer.alloc(1 << 20)))
    await expect(bucketAt(store).get('k', range)).rejects.toThrow(/for bytes|denies/)
  })
})

describe('list', () => {
  const page = (keys: string[], rest: string): Answer => {
    const contents = keys.map((key) => `<Contents><Key>${key}</Key><Size>7</Size></Contents>`).join('')
    return answer(200, `<ListBucketResult xmlns="x"><KeyCount>1</KeyCount>${rest}${contents}</ListBucketResult>\n`)
  }
  const [more, last] = ['<IsTruncated>true</IsTruncated>', '<IsTruncated>false</IsTruncated>']

  test('continues after the last key and skips empty pages', async () => {
    const empty = page([], `${more}<NextContinuationToken>t=</NextContinuationToken>`)
    const store = await mockServer(page(['p/a&amp;&#39;&#x41;'], more), empty, page(['p/b'], last))
    expect(await listAll(bucketAt(store), 'p/')).toEqual(["p/a&'A", 'p/b'].map((key) => ({ key, sizeBytes: 7 })))
    expect(store.seen.at(-1)!.url).toBe(
      '/cold/?continuation-token=t%3D&list-type=2&prefix=p%2F&start-after=p%2Fa%26%27A'
    )
  })

  test.each([
    ['an HTML page', answer(200, '<html></html>')],
    ['a truncated listing', answer(200, `<ListBucketResult>${last}`)],
    ['keys with another prefix', page(['q/a'], last)],
    ['an empty page without a continuation token', page([], more)]
  ])('rejects %s', async (_, wrong) => {
    await expect(bucketAt(await mockServer(wrong)).list('p/')).rejects.toMatchObject({ reason: 'no-bucket' })
  })
})

describe('failures', () => {
  test.each<[string, Answer]>([
    ['500', refusal(500, 'InternalError')],
    ['SlowDown', refusal(503, 'SlowDown')],
    ['429', answer(429)],
    ['RequestTimeout', refusal(400, 'RequestTimeout')],
    ['a conflicting conditional write', refusal(409, 'ConditionalRequestConflict')],
    ['a broken connection', (response) => response.destroy()],
    [
      'a truncated response',
      (response) => response.writeHead(200, { 'content-length': 9 }).write('1', () => response.destroy())
    ]
  ])('%s is retried a bounded number of times', async (_, failure) => {
    const store = await mockServer(failure, failure, failure, failure, ok)
    await expect(bucketAt(store).put('k', digits)).rejects.toMatchObject({ reason: 'unavailable' })
    expect(store.seen).toHaveLength(3)
    await bucketAt(store).put('k', digits)
  })

  test.each([
    ['missing', undefined, 'has no object k', refusal(404, 'NoSuchKey')],
    ['exists', undefined, 'already', refusal(412, 'PreconditionFailed')],
    ['no-bucket', 'bucket', 'does not exist', refusal(404, 'NoSuchBucket')],
    ['no-bucket', 'endpoint', '(404)', answer(404, 'Not Found')],
    ['no-bucket', 'endpoint', '(307)', answer(307, '', { location: '/elsewhere' })],
    ['no-bucket', 'region', 'region eu-west-1', answer(301, '', { 'x-amz-bucket-region': 'eu-west-1' })],
    ['no-bucket', 'region', 'region auto', refusal(400, 'AuthorizationHeaderMalformed', '<Region>auto</Region>')],
    ['forbidden', undefined, 'Synchronize the clock', refusal(403, 'RequestTimeTooSkewed')],
    [
      'forbidden',
      'permissions',
      'denies s3:GetObject (403 AccessDenied: No)',
      refusal(403, 'AccessDenied', '<Message>No.</Message>')
    ],
    ['forbidden', 'credentials', '(400 InvalidToken)', refusal(400, 'InvalidToken', '<Token-0>a token</Token-0>')],
    ['full', 'quota', 'is full', refusal(403, 'QuotaExceeded')],
    ['full', 'quota', 'is full', refusal(507, 'XMinioStorageFull')],
    ['unavailable', undefined, 'rejects s3:GetObject for k (501 NotImplemented)', refusal(501, 'NotImplemented')]
  ])('%s with the culprit %s is not retried: "%s"', async (reason, culprit, text, failure) => {
    const store = await mockServer(failure)
    const message = expect.stringContaining(text)
    await expect(bucketAt(store).get('k')).rejects.toMatchObject({ reason, culprit, message })
    expect(store.seen).toHaveLength(1)
  })

  test.each<[string, Answer]>([
    ['no response', silence],
    [
      'a very slow response',
      (response) => {
        const timer = setInterval(() => response.write('.'), 10)
        response.on('close', () => clearInterval(timer))
      }
    ]
  ])('%s makes the request time out', async (_, slow) => {
    await expect(bucketAt(await mockServer(slow), hasty).get('k')).rejects.toThrow('did not respond within 100 ms')
  })

  test('a request times out if the store stops reading the body', async () => {
    const store = await mockServer()
    store.server.removeAllListeners('request').on('request', () => {})
    await expect(bucketAt(store, hasty).put('k', bodyOf(Buffer.alloc(32 << 20)))).rejects.toThrow('did not respond')
  })

  test('a request does not time out while the store slowly reads a large chunk', async () => {
    const store = await mockServer()
    store.server.removeAllListeners('request').on('request', (request, response) => {
      let bytes = 0
      request.on('end', () => response.writeHead(200, { etag: '"1"' }).end())
      request.on('data', ({ length }: Buffer) => {
        const mebibytes = bytes >> 20
        bytes += length
        if (bytes >> 20 === mebibytes) return
        request.pause()
        setTimeout(() => request.resume(), 20)
      })
    })
    const put = bucketAt(store, { timeoutMs: 1000 }).put('k', bodyOf(Buffer.alloc(80 << 20)))
    await expect(put).resolves.toBeUndefined()
  })

  test('time spent waiting for a chunk does not count toward the timeout', async () => {
    const store = await mockServer(ok)
    await bucketAt(store, { timeoutMs: 1000 }).put(
      'k',
      inOneChunk(Buffer.alloc(1), 1, () => pause(1300))
    )
    expect(store.seen).not.toEqual([])
  })

  test('a closed port and a wrong protocol each produce a specific error', async () => {
    const store = await mockServer(ok)
    await expect(bucketAt({ url: store.url.replace('http', 'https') }).get('k')).rejects.toThrow(
      'Check the URL scheme (http or https)'
    )
    await once(store.server.close(), 'close')
    await expect(bucketAt(store).get('k')).rejects.toThrow(`${store.url} cannot be reached (ECONNREFUSED)`)
  })

  test.each([
    ['ERR_TLS_CERT_ALTNAME_INVALID', { culprit: 'pathStyle' }],
    ['CERT_HAS_EXPIRED', { message: expect.stringContaining('Renew it') }]
  ])('the certificate error %s points to a specific fix', (code, fix) => {
    expect(connectionError('https://store', Object.assign(new Error(code), { code }))).toMatchObject(fix)
  })

  test('an untrusted certificate is rejected', async () => {
    const authority = new CertificateAuthority()
    const pem = readFileSync(authority.issue('/CN=store').file)
    authority.remove()
    const server = createServer({ key: pem, cert: pem }).listen(0, '127.0.0.1').unref()
    await once(server, 'listening')
    const bucket = bucketAt({ url: `https://127.0.0.1:${(server.address() as AddressInfo).port}` })
    await expect(bucket.get('k').finally(() => server.close())).rejects.toThrow('NODE_EXTRA_CA_CERTS')
  })
})
