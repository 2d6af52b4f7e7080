export default class Parrot {
  repeat(text: string): string {
    return text;
  }
}
