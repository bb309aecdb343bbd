namespace Barnabas.ClientBench;

/// <summary>A client under measurement.</summary>
internal interface ISubject : IAsyncDisposable
{
    /// <summary>
    /// How often a part of the case is done beforehand: enough until the just-in-time compiler has nothing left to do,
    /// which would take a third of the processor time of a short measurement.
    /// </summary>
    const int WarmUpRounds = 6;

    /// <summary>Does a part of the case beforehand.</summary>
    Task WarmUpAsync(string measurement, byte[] value);

    /// <summary>Produces without awaiting each record, and ends when the cluster has all.</summary>
    Task ProduceAsync(byte[] value, int count);

    /// <summary>Produces one record and waits for its acknowledgement.</summary>
    ValueTask ProduceOneAsync(byte[] value);

    /// <summary>Reads so many records from the beginning of the topic.</summary>
    Task ConsumeAsync(int count);

    /// <summary>Goes back to the beginning of the topic.</summary>
    void Rewind();

    /// <summary>Produces a record, reads one, and keeps both clients.</summary>
    Task RestAsync();
}
