/** A lazily allocated map. An empty `Map` takes 230 bytes, and a broker would have tens of thousands of empty maps. */
export class SparseMap<Key, Value> {
  #entries: Map<Key, Value> | undefined

  get size(): number {
    return this.#entries?.size ?? 0
  }

  get(key: Key): Value | undefined {
    return this.#entries?.get(key)
  }

  set(key: Key, value: Value): void {
    this.#entries ??= new Map()
    this.#entries.set(key, value)
  }

  delete(key: Key): void {
    this.#entries?.delete(key)
  }

  clear(): void {
    this.#entries = undefined
  }

  keys(): MapIterator<Key> {
    return (this.#entries ?? nothing).keys()
  }

  values(): MapIterator<Value> {
    return (this.#entries ?? nothing).values()
  }
}

/** A set that allocates memory only when its first member is added. See `SparseMap`. */
export class SparseSet<Member> implements Iterable<Member> {
  #members: Set<Member> | undefined

  get size(): number {
    return this.#members?.size ?? 0
  }

  add(member: Member): void {
    this.#members ??= new Set()
    this.#members.add(member)
  }

  delete(member: Member): void {
    this.#members?.delete(member)
  }

  [Symbol.iterator](): Iterator<Member> {
    return (this.#members ?? nothing).values()
  }
}

const nothing = new Map<never, never>()
