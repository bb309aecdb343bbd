namespace Barnabas.Broker;

/// <summary>The records that a share group has written to its dead-letter topic, and the requests for it.</summary>
public readonly record struct DeadLetterFigures(long Records, long Requests, long FailedRequests)
{
    public static DeadLetterFigures operator +(DeadLetterFigures left, DeadLetterFigures right) => new(
        left.Records + right.Records, left.Requests + right.Requests, left.FailedRequests + right.FailedRequests);
}
