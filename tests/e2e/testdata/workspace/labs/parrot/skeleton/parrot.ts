export default class Parrot {
  repeat(_text: string): string {
    // TODO(A): return the text.
    return 'hello';
  }
}
