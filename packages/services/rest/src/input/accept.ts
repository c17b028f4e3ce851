/** Returns the media type in `offers` that the Accept header prefers. If there is a tie, the earlier type wins. */
export function preferred<Type extends string>(accept: string | undefined, offers: readonly Type[]): Type | undefined {
  const ranges = (accept?.trim() || '*/*')
    .toLowerCase()
    .split(',')
    .map(rangeOf)
    .filter(({ quality }) => quality > 0)
    .sort((a, b) => b.quality - a.quality || a.wildcards - b.wildcards)
  return ranges.flatMap(({ parts }) =>
    offers.filter((offer) => offer.split('/').every((part, index) => parts[index] === '*' || parts[index] === part))
  )[0]
}

function rangeOf(text: string): { parts: string[]; wildcards: number; quality: number } {
  const [type = '', ...parameters] = text.split(';').map((part) => part.trim())
  const parts = type.split('/')
  const quality = Number(parameters.find((parameter) => parameter.startsWith('q='))?.slice(2) ?? 1)
  return { parts, wildcards: parts.filter((part) => part === '*').length, quality }
}
