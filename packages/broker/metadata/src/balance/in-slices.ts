/**
 * A long computation that yields after each step, so that its caller can resume it later. Each step takes less than a
 * millisecond. `finish` runs the computation to completion.
 */
export type InSlices<Result> = Generator<undefined, Result, undefined>

export function finish<Result>(work: InSlices<Result>): Result {
  for (;;) {
    const step = work.next()
    if (step.done === true) return step.value
  }
}

const ITEMS_PER_SLICE = 256
const RUN_LENGTH = 512

export function* forEachInSlices<Item>(items: Iterable<Item>, visit: (item: Item) => void): InSlices<void> {
  let visited = 0
  for (const item of items) {
    visit(item)
    if (++visited % ITEMS_PER_SLICE === 0) yield
  }
}

export function* sortInSlices<Item>(
  items: readonly Item[],
  compare: (left: Item, right: Item) => number
): InSlices<Item[]> {
  let runs: Item[][] = []
  for (let start = 0; start < items.length; start += RUN_LENGTH) {
    runs.push(items.slice(start, start + RUN_LENGTH).sort(compare))
    yield
  }
  while (runs.length > 1) {
    const merged: Item[][] = []
    for (let index = 0; index < runs.length; index += 2) {
      merged.push(yield* merge(runs[index]!, runs[index + 1] ?? [], compare))
    }
    runs = merged
  }
  return runs[0] ?? []
}

function* merge<Item>(
  left: readonly Item[],
  right: readonly Item[],
  compare: (left: Item, right: Item) => number
): InSlices<Item[]> {
  const merged: Item[] = []
  let [first, second] = [0, 0]
  while (first < left.length || second < right.length) {
    const takesLeft = second === right.length || (first < left.length && compare(left[first]!, right[second]!) <= 0)
    merged.push(takesLeft ? left[first++]! : right[second++]!)
    if (merged.length % RUN_LENGTH === 0) yield
  }
  return merged
}
