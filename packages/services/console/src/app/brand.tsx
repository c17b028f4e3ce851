/** The build adds a hash to the icon's file name and writes that name into the HTML. */
const icon = document.querySelector<HTMLLinkElement>('link[rel=icon]')?.href

export function Brand() {
  return (
    <span class="brand">
      <img src={icon} alt="" width={26} height={26} />
      Gregor
    </span>
  )
}
