namespace Barnabas.Streams;

/// <summary>Base class of the DSL's processors.</summary>
internal abstract class Operator<TKeyIn, TValueIn, TKeyOut, TValueOut>
    : Processor<TKeyIn, TValueIn, TKeyOut, TValueOut>
{
    protected IOperatorContext Operating => (IOperatorContext)Context;

    protected void Forward(in Record<TKeyOut, TValueOut> record) => Context.Forward(record);

    /// <summary>Counts a dropped record.</summary>
    protected void Drop(DropReason reason) => Operating.Task.Drop(reason);
}
