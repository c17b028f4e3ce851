// Generates the events of an online auction, following the description of the Nexmark benchmark: of 50 events, one is a
// new person, three are new auctions and 46 are bids. Half of the bids go to a few popular auctions.
const states = ['AZ', 'CA', 'ID', 'OR', 'WA', 'WY']
const cities = ['Phoenix', 'Los Angeles', 'Boise', 'Portland', 'Seattle', 'Cheyenne']
const channels = ['Google', 'Facebook', 'Baidu', 'Apple']
const names = ['Ada', 'Grace', 'Alan', 'Edsger', 'Barbara', 'Donald']
const FIRST_ID = 1000

/** Yields `{ topic, timeMs, value }`. The same seed gives the same events. */
export function* auctionEvents({ seed, count, startMs, gapMs }) {
  let state = seed
  const below = (limit) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0
    return Math.floor((state / 2 ** 32) * limit)
  }
  const pick = (items) => items[below(items.length)]
  const word = (length) => Array.from({ length }, () => String.fromCodePoint(97 + below(26))).join('')
  let [people, auctions] = [0, 0]
  const recent = (total, span) => FIRST_ID + total - 1 - below(Math.min(total, span))
  for (let index = 0; index < count; index++) {
    const timeMs = startMs + Math.floor(index * gapMs)
    const dateTime = new Date(timeMs).toISOString()
    const event = (topic, value) => ({ topic, timeMs, value: { ...value, dateTime, extra: word(12) } })
    if (index % 50 === 0) {
      const [name, place] = [pick(names), below(states.length)]
      const contact = { emailAddress: `${word(6)}@example.com`, creditCard: String(1e15 + below(1e9)) }
      yield event('person', { id: FIRST_ID + people++, name, ...contact, city: cities[place], state: states[place] })
    } else if (index % 50 < 4) {
      const initialBid = 100 + below(10_000)
      yield event('auction', {
        id: FIRST_ID + auctions++,
        itemName: word(10),
        description: word(30),
        initialBid,
        reserve: initialBid + below(10_000),
        expires: new Date(timeMs + 1 + below(2000 * gapMs)).toISOString(),
        seller: recent(people, 20),
        category: 10 + below(5)
      })
    } else {
      const isKnown = below(2) === 0
      const query = isKnown ? '' : `&channel_id=${below(10_000)}`
      yield event('bid', {
        auction: recent(auctions, below(2) === 0 ? 3 : 100),
        bidder: recent(people, 1000),
        price: Math.round(100 * 10 ** (below(6_000_000) / 1e6)),
        channel: isKnown ? pick(channels) : `channel-${below(10)}`,
        url: `https://example.com/${word(4)}/${word(4)}/${word(4)}/item.htm?query=1${query}`
      })
    }
  }
}
