using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Counts the responses to a witness that finds the controller silent. It may take over if another witness agrees, and
/// if it reaches a majority of the brokers, so that a minority that is cut off cannot take the controller with it.
/// </summary>
/// <param name="brokers">The number of live brokers, including the witness and the controller.</param>
internal sealed class ControllerPoll(BrokerId controller, int brokers)
{
    private int _reached = 1;
    private int _agreeing = 1;

    private bool IsWon => _agreeing >= Witnesses.Required && _reached > brokers / 2;

    /// <summary>Adds the brokers that a respondent finds silent. True for the response that decides the poll.</summary>
    public bool Add(List<int> silent)
    {
        bool wasWon = IsWon;
        _reached++;
        _agreeing += silent.Contains(controller.Value) ? 1 : 0;
        return IsWon && !wasWon;
    }
}
