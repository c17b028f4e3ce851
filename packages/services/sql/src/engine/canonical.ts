import { quoteName, quoteText } from './quote.ts'
import { scalarsOf, type SqlType } from './types.ts'

/**
 * DuckDB groups some different values together: 0 and -0, NaN and -NaN, and intervals such as 1 day and 24 hours. Returns
 * an expression that gives the same value for all members of such a group, so that the group has one text as a key.
 */
export function canonical(value: string, type: SqlType, depth = 0): string {
  if (!scalarsOf(type).some((name) => /^(?:DOUBLE|FLOAT|INTERVAL)$/.test(name))) return value
  if (type.kind === 'scalar') {
    if (type.name !== 'INTERVAL')
      return `(CASE WHEN ${value} = 0 THEN 0::${type.name} WHEN isnan(${value}) THEN 'nan'::${type.name} ELSE ${value} END)`
    // Days and a time of day, as in the difference of two timestamps. A comparison counts a year as 360 days, but
    // `epoch_us` does not. The fallback is for intervals of more than 292,000 years.
    const years = `datepart('year', ${value})`
    const micros = `epoch_us(${value} - to_years(${years}) + to_days(360 * ${years}))`
    return `coalesce(TRY(make_timestamp(${micros}) - TIMESTAMP 'epoch'), normalized_interval(${value}))`
  }
  const item = `__same${depth}`
  if (type.kind === 'list')
    return `list_transform(${value}, lambda ${item}: ${canonical(item, type.element, depth + 1)})`
  if (type.kind === 'map') {
    const [key, own] = (['key', 'value'] as const).map((part) => canonical(`${item}['${part}']`, type[part], depth + 1))
    return `map_from_entries(list_transform(map_entries(${value}), lambda ${item}: {'key': ${key}, 'value': ${own}}))`
  }
  const members = type.members.map(({ name, type }, index) => {
    const member = canonical(`struct_extract(${value}, ${name === '' ? index + 1 : quoteText(name)})`, type, depth)
    return name === '' ? member : `${quoteName(name)} := ${member}`
  })
  return `(CASE WHEN ${value} IS NOT NULL THEN ${type.members[0]!.name === '' ? 'row' : 'struct_pack'}(${members.join(', ')}) END)`
}
