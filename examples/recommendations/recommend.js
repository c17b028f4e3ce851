const gregor = process.env.GREGOR_URL ?? 'http://127.0.0.1:9644'

/**
 * Returns the number of clicks, and the best films that a visitor has not viewed. Each recommendation names the viewed
 * film that led to it. The similarity is normalized by both films' visitor counts. Otherwise the most popular film would
 * always be recommended.
 */
export async function recommend(visitor) {
  const sql = `
    WITH seen AS MATERIALIZED (SELECT _key AS visitor, _value::INTEGER AS film, count(*) AS n FROM clicks GROUP BY ALL),
    viewed AS (SELECT *, count(*) OVER (PARTITION BY film) AS visitors FROM seen),
    mine AS (SELECT film FROM seen WHERE visitor = '${visitor.replaceAll("'", "''")}'),
    best AS (
      SELECT b.film, a.film AS because, count(*) AS "both", a.visitors AS "of",
        count(*) / sqrt(a.visitors * b.visitors) AS similarity
      FROM viewed a JOIN viewed b USING (visitor)
      WHERE a.film IN (FROM mine) AND b.film NOT IN (FROM mine)
      GROUP BY a.film, a.visitors, b.film, b.visitors HAVING count(*) > 1
      QUALIFY row_number() OVER (PARTITION BY b.film ORDER BY similarity DESC) = 1
      ORDER BY similarity DESC, b.film LIMIT 6)
    SELECT (SELECT sum(n) FROM seen), (SELECT list(best ORDER BY similarity DESC, film) FROM best)`
  const text = await (await fetch(`${gregor}/v1/sql`, { method: 'POST', body: sql })).text()
  const lines = text.trim().split('\n').map(JSON.parse)
  if (!lines.at(-1).end) throw new Error(`The query failed: ${text}`)
  const [clicks, recommended] = lines.find(({ row }) => row).row
  return { clicks: clicks ?? 0, recommended: recommended ?? [] }
}
