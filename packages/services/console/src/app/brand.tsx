/** The build gives the icon a name with a hash, and writes that into the page. */
const icon = document.querySelector<HTMLLinkElement>('link[rel=icon]')?.href

export function Brand() {
  return (
    <span class="brand">
      <img src={icon} alt="" width={26} height={26} />
      Gregor
    </span>
  )
}
