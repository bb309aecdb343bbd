using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text;
using Barnabas.Protocol;

namespace Barnabas.Cli;

/// <summary>
/// Refuses names that do not fit into a request, before a client is created: producers and consumers send them in the
/// background, and would keep retrying.
/// </summary>
internal static class NameLimit
{
    /// <summary>Commands whose <c>--topic</c> can be a regular expression, which is not sent.</summary>
    private static readonly string[] WithTopicPattern = ["topics", "get-offsets"];

    /// <param name="source">The option or property with the name.</param>
    /// <exception cref="CommandFailure">The name is too long.</exception>
    public static void Require(string source, string name)
    {
        if (Encoding.UTF8.GetByteCount(name) is > KafkaReader.MaxStringLength and int length)
        {
            throw new CommandFailure(
                $"{source}: a name of {length} bytes exceeds the protocol's limit of {KafkaReader.MaxStringLength}.");
        }
    }

    /// <exception cref="CommandFailure">The value of <c>--topic</c> is too long.</exception>
    public static void RequireForTopics(ParseResult parsed)
    {
        if (!WithTopicPattern.Contains(parsed.CommandResult.Command.Name)
            && parsed.CommandResult.Children.OfType<OptionResult>()
                .FirstOrDefault(static result => result.Option.Name == "--topic") is { } topics)
        {
            foreach (Token token in topics.Tokens)
            {
                Require("--topic", token.Value);
            }
        }
    }
}
