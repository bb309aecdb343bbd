using Barnabas.Host;
using Barnabas.Kernel;
using Barnabas.Operations;

namespace Barnabas.Cli;

/// <summary>
/// Errors and warnings of a command, on standard error. Text is coloured only on a terminal and if NO_COLOR is not set.
/// In JSON each message is an object on a separate line: <c>{"error": ...}</c>, with a <c>code</c> if a broker or the
/// protocol has one, or <c>{"warning": ...}</c>. In text, control characters are escaped.
/// </summary>
internal sealed class Messages(OutputFormat format)
{
    private readonly HashSet<string> _printed = new(StringComparer.Ordinal);

    /// <summary>The cluster of this command, once it is known, for the commands that it recommends.</summary>
    public CommandTarget Target { get; set; } = CommandTarget.None;

    private static bool UsesColour =>
        !Console.IsErrorRedirected && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"));

    /// <summary>Adds the <see cref="RetryAdvice"/>: in text as the last line, in JSON as <c>retry</c>.</summary>
    /// <param name="details">Lines below the message.</param>
    public void Error(string message, ErrorCode? code = null, IReadOnlyList<string>? details = null) =>
        Write("error", [message, .. details ?? []], code, "Error: ", "\e[31m");

    public void Warning(string message) => Write("warning", [message], null, "", "\e[33m");

    /// <summary>Does not repeat a warning that each client of the command has a reason for. Not thread-safe.</summary>
    public void WarningOnce(string message)
    {
        if (_printed.Add(message))
        {
            Warning(message);
        }
    }

    private void Write(string kind, string[] lines, ErrorCode? code, string prefix, string colour)
    {
        if (format == OutputFormat.Json)
        {
            Console.Error.WriteLine(Json(kind, string.Join('\n', lines), code, Target));
            return;
        }

        string text = prefix + string.Join('\n', lines.Select(Target.AddTo).Select(ControlCharacters.Escape))
            + (RetryAdvice.For(code, lines[0]) is { } advice ? $"\n{Target.AddTo(advice)}" : "");
        Console.Error.WriteLine(UsesColour ? $"{colour}{text}\e[0m" : text);
    }

    internal static string Json(string kind, string message, ErrorCode? code) =>
        Json(kind, message, code, CommandTarget.None);

    private static string Json(string kind, string message, ErrorCode? code, CommandTarget to) => JsonText.Of(json =>
    {
        json.WriteStartObject();
        json.WriteString(kind, to.AddTo(message));
        if (code is { } known)
        {
            json.WriteString("code", known.ToString());
        }

        if (RetryAdvice.For(code, message) is { } advice)
        {
            json.WriteString("retry", to.AddTo(advice));
        }

        json.WriteEndObject();
    });
}
