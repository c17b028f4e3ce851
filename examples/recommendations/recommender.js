/** Recommends films based only on which visitors viewed which films. */
export function createRecommender() {
  /** Maps each visitor to the films that they viewed. */
  const seenBy = new Map()
  /** Maps each film to its number of visitors. */
  const visitorsOf = new Map()
  /** Maps each pair of films to the number of visitors who viewed both. */
  const visitorsOfBoth = new Map()

  return {
    click(visitor, film) {
      const seen = seenBy.get(visitor) ?? new Set()
      if (seen.has(film)) return
      for (const other of seen) countOneMore(visitorsOfBoth, pair(film, other))
      countOneMore(visitorsOf, film)
      seenBy.set(visitor, seen.add(film))
    },

    /**
     * Returns the best recommendations among the films that a visitor has not viewed. Each recommendation names the
     * viewed film that led to it.
     */
    recommend(visitor, count) {
      const seen = [...(seenBy.get(visitor) ?? [])]
      return [...visitorsOf.keys()]
        .filter((film) => !seen.includes(film))
        .flatMap((film) => seen.map((because) => compare(film, because)).sort(bySimilarity)[0] ?? [])
        .filter(({ both }) => both > 1)
        .sort(bySimilarity)
        .slice(0, count)
    }
  }

  function compare(film, because) {
    const both = visitorsOfBoth.get(pair(film, because)) ?? 0
    const of = visitorsOf.get(because)
    // Normalize by both films' visitor counts. Otherwise the most popular film would always be recommended.
    return { film, because, both, of, similarity: both / Math.sqrt(of * visitorsOf.get(film)) }
  }
}

const pair = (one, other) => (one < other ? `${one} ${other}` : `${other} ${one}`)
const countOneMore = (counts, key) => counts.set(key, (counts.get(key) ?? 0) + 1)
const bySimilarity = (one, other) => other.similarity - one.similarity
