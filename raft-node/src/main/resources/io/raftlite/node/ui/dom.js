/* Builds and updates elements. Text is always text: nothing here reads HTML. */

const SVG = "http://www.w3.org/2000/svg";

/* Characters that are invisible or reorder the text: control characters, bidi marks, lone surrogates. */
export const UNSEEN = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]/gu;

export const byId = id => document.getElementById(id);

export const html = (name, attributes, ...children) => build(document.createElement(name), attributes, children);

export const svg = (name, attributes, ...children) => build(document.createElementNS(SVG, name), attributes, children);

function build(element, attributes = {}, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith("on")) {
      element.addEventListener(name.slice(2), value);
    } else {
      set(element, name, value);
    }
  }
  element.append(...children.filter(child => child !== null && child !== undefined));
  return element;
}

/* Sets or removes an attribute, and leaves the element alone if nothing changes. */
export function set(element, name, value) {
  if (value === null || value === undefined || value === false) {
    element.removeAttribute(name);
  } else if (element.getAttribute(name) !== String(value === true ? "" : value)) {
    element.setAttribute(name, value === true ? "" : value);
  }
}

export function write(element, text) {
  if (element.textContent !== String(text)) {
    element.textContent = text;
  }
}

/* Keeps one child for each item, in order. Children stay the same elements, so that focus survives an update. */
export function sync(parent, items, keyOf, create, update) {
  const old = new Map([...parent.children].map(child => [child.dataset.key, child]));
  let next = parent.firstElementChild;
  for (const item of items) {
    const key = String(keyOf(item));
    let child = old.get(key);
    old.delete(key);
    if (!child) {
      child = create(item);
      child.dataset.key = key;
    }
    if (child === next) {
      next = next.nextElementSibling;
    } else {
      parent.insertBefore(child, next);
    }
    update(child, item);
  }
  old.forEach(child => child.remove());
}

/* Makes invisible characters in a user's text visible: ↵ for a line break, ‹202E› for a bidi mark. */
export const visible = text => String(text).replace(UNSEEN, codeOf);

export const codeOf = character => character === "\n" ? "↵"
  : `‹${character.codePointAt(0).toString(16).toUpperCase().padStart(2, "0")}›`;

/* Copies text. The clipboard API needs https or localhost; elsewhere this falls back to execCommand. */
export async function copy(text, button) {
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    const field = html("textarea", {readonly: true, class: "unseen"});
    field.value = text;
    (button.closest("dialog") ?? document.body).append(field);
    field.select();
    document.execCommand("copy");
    field.remove();
    button.focus();
  }
  const label = button.dataset.label ??= button.textContent;
  button.textContent = "Copied";
  setTimeout(() => { button.textContent = label; }, 1500);
}
