using System.CommandLine;
using Barnabas.Host;

namespace Barnabas.Cli;

/// <summary>
/// <c>barnabas completion</c>: prints a script with which a shell completes commands and options. The script calls this
/// binary for completions, so it stays valid after an upgrade.
/// </summary>
internal static class CompletionCommand
{
    private const string Bash =
        """
        _barnabas() {
            local words
            words=$("${COMP_WORDS[0]}" "[suggest:${COMP_POINT}]" "${COMP_LINE}" 2>/dev/null)
            COMPREPLY=($(compgen -W "${words}" -- "${COMP_WORDS[COMP_CWORD]}"))
        }
        complete -o default -F _barnabas barnabas
        """;

    private const string Zsh =
        """
        #compdef barnabas
        _barnabas() {
            local line="${(j: :)words[1,CURRENT]}"
            local -a found
            found=("${(@f)$("${words[1]}" "[suggest:${#line}]" "${line}" 2>/dev/null)}")
            compadd -a found || _files
        }
        # As a file in fpath, this script is the function itself.
        if [ "${funcstack[1]}" = _barnabas ]; then _barnabas "$@"; else compdef _barnabas barnabas; fi
        """;

    private const string Fish =
        """
        function __barnabas_words
            set -l line (commandline -cp)
            barnabas "[suggest:"(string length -- $line)"]" $line
        end
        complete -f -c barnabas -a '(__barnabas_words)'
        """;

    public static Command Create()
    {
        Argument<string> shell = new("shell") { Description = "bash, zsh or fish" };
        shell.AcceptOnlyFromAmong("bash", "zsh", "fish");
        Command command = new("completion", "Print a script with which a shell completes commands and options")
        {
            shell,
        };
        command.SetAction(parsed =>
        {
            parsed.InvocationConfiguration.Output.WriteLine(parsed.GetValue(shell) switch
            {
                "zsh" => Zsh,
                "fish" => Fish,
                _ => Bash,
            });
            return ExitCodes.Success;
        });
        return command;
    }
}
