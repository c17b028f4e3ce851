import { countText, path, TextLink } from '../../ui/index.ts'

const SHOWN_MAX = 3

export function NameLinks({ area, names }: { readonly area: string; readonly names: readonly string[] }) {
  if (names.length === 0) return <span class="muted">None</span>
  return (
    <span class="name-links">
      {names.slice(0, SHOWN_MAX).map((name) => (
        <TextLink key={name} href={path`#/${area}/${name}`} value={name || '(no name)'} />
      ))}
      {names.length > SHOWN_MAX && <span class="muted">and {countText(names.length - SHOWN_MAX)} more</span>}
    </span>
  )
}
