import { Failure } from "../api/failure";

/** What the user entered into a form. */
export class FormValues {
  private readonly data: FormData;

  constructor(form: HTMLFormElement) {
    this.data = new FormData(form);
  }

  text(name: string): string {
    return String(this.data.get(name) ?? "");
  }

  checked(name: string): boolean {
    return this.data.has(name);
  }

  number(name: string): number | undefined {
    return this.text(name) === "" ? undefined : Number(this.text(name));
  }

  /** A local date and time, in milliseconds since 1970. */
  time(name: string): number | undefined {
    return this.text(name) === "" ? undefined : new Date(this.text(name)).getTime();
  }

  /** Numbers with commas between them; the field's pattern has checked them. */
  numbers(name: string): number[] | undefined {
    return this.text(name).match(/\d+/g)?.map(Number);
  }

  /** Lines of the form name=value. */
  pairs(name: string): [string, string][] {
    const lines = this.text(name)
      .split("\n")
      .filter((line) => line.trim() !== "");
    return lines.map((line) => {
      const at = line.indexOf("=");
      if (at < 1) {
        throw new Failure("invalid", `The line "${line}" must have the form name=value.`);
      }
      return [line.slice(0, at).trim(), line.slice(at + 1).trim()];
    });
  }
}

export const numbersPattern = String.raw`\s*\d+(\s*,\s*\d+)*\s*`;
