import { countText, path, Text } from '../../ui/index.ts'

export function NameLinks({
  area,
  names,
  shownMax = 3
}: {
  readonly area: string
  readonly names: readonly string[]
  readonly shownMax?: number
}) {
  if (names.length === 0) return <span class="muted">None</span>
  return (
    <span class="name-links">
      {names.slice(0, shownMax).map((name) => (
        <a key={name} href={path`#/${area}/${name}`}>
          <Text value={name || '(no name)'} />
        </a>
      ))}
      {names.length > shownMax && <span class="muted">and {countText(names.length - shownMax)} more</span>}
    </span>
  )
}
