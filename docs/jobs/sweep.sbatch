#!/bin/bash
# `sbatch sweep.sbatch` plays 100 shards, at most 20 at once. All nodes share this folder and have `laggard` on the PATH.
# `laggard sweep merge results` joins the shards, or names the missing ones: `sbatch --array=3,7,12-15 sweep.sbatch` plays those.
#SBATCH --job-name=sweep
#SBATCH --array=0-99%20
#SBATCH --cpus-per-task=1
#SBATCH --time=01:00:00
#SBATCH --requeue
#SBATCH --open-mode=append
#SBATCH --output=%x-%a.log

# Use exec, not srun: Slurm does not requeue an srun task that exits in the grace time of a preemption.
exec laggard sweep quorum --over levels=one,quorum,all --seeds 1..100000 \
    --shard "$SLURM_ARRAY_TASK_ID/100" --threads "$SLURM_CPUS_PER_TASK" --checkpoint results
