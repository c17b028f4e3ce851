export interface AuctionEvent {
  readonly topic: 'person' | 'auction' | 'bid'
  readonly timeMs: number
  readonly value: Readonly<Record<string, string | number>>
}

export function auctionEvents(options: {
  readonly seed: number
  readonly count: number
  readonly startMs: number
  readonly gapMs: number
}): Generator<AuctionEvent>
