const words = (text: string): readonly string[] => text.trim().split(/\s+/)

export const keywords = words(`
  ALL AND AS ASC ASOF BETWEEN BY CASE CAST CREATE DAY DESC DESCRIBE DISTINCT DROP ELSE END EXCEPT EXCLUDE EXISTS FALSE
  FILTER FROM FULL GROUP HAVING HOUR ILIKE IN INNER INTERVAL IS JOIN LEFT LIKE LIMIT MATERIALIZED MINUTE NOT NULL OFFSET
  ON OR ORDER OVER PARTITION QUALIFY QUERIES REPLACE RIGHT SECOND SELECT SHOW STREAM TABLE TABLES THEN TRUE UNION USING
  VERIFY VIEW WHEN WHERE WITH`)

export const tableFunctions = words('history hop latest session tumble')

export const functions = words(`
  arg_max arg_min avg coalesce count date_trunc epoch_ms length lower max median min now quantile_cont regexp_extract
  round row_number strftime sum time_bucket unnest upper`)

/** DuckDB's reserved words. A topic or column with such a name needs quotes. */
export const reservedWords: ReadonlySet<string> = new Set(
  words(`
  all analyse analyze and anti any array as asc asof asymmetric at authorization binary both by case cast check collate
  collation column concurrently constraint create cross default deferrable desc describe distinct do else end except
  false fetch for foreign freeze from full glob group having ilike in initially inner intersect into is isnull join lambda
  lateral leading left like limit natural not notnull null offset on only or order outer overlaps pivot pivot_longer
  pivot_wider placing positional primary qualify references returning right select semi show similar some summarize
  symmetric table tablesample then to trailing true union unique unpack unpivot using variadic verbose when where window
  with`)
)
